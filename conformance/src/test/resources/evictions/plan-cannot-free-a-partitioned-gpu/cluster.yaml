# Each of two GPUs has two replicas on a quarter each. Then a pod asks for a whole GPU.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0-0}, spec: {driver: dev.example.com, pool: {name: n0,
      generation: 1, resourceSliceCount: 2}, nodeName: n0, devices: [{name: n0-quarter0, attributes: {type: {string: quarter},
          numa: {int: 0}}, consumesCounters: [{counterSet: card, counters: {s0: {value: '1'}}}]}, {name: n0-quarter1, attributes: {
          type: {string: quarter}, numa: {int: 0}}, consumesCounters: [{counterSet: card, counters: {s1: {value: '1'}}}]},
      {name: n0-quarter2, attributes: {type: {string: quarter}, numa: {int: 0}}, consumesCounters: [{counterSet: card, counters: {
              s2: {value: '1'}}}]}, {name: n0-quarter3, attributes: {type: {string: quarter}, numa: {int: 0}}, consumesCounters: [
          {counterSet: card, counters: {s3: {value: '1'}}}]}, {name: n0-half0, attributes: {type: {string: half}, numa: {
            int: 0}}, consumesCounters: [{counterSet: card, counters: {s0: {value: '1'}, s1: {value: '1'}}}]}, {name: n0-half2,
        attributes: {type: {string: half}, numa: {int: 0}}, consumesCounters: [{counterSet: card, counters: {s2: {value: '1'},
              s3: {value: '1'}}}]}, {name: n0-full0, attributes: {type: {string: full}, numa: {int: 0}}, consumesCounters: [
          {counterSet: card, counters: {s0: {value: '1'}, s1: {value: '1'}, s2: {value: '1'}, s3: {value: '1'}}}]}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0-1}, spec: {driver: dev.example.com, pool: {name: n0,
      generation: 1, resourceSliceCount: 2}, nodeName: n0, sharedCounters: [{name: card, counters: {s0: {value: '1'}, s1: {
            value: '1'}, s2: {value: '1'}, s3: {value: '1'}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1-0}, spec: {driver: dev.example.com, pool: {name: n1,
      generation: 1, resourceSliceCount: 2}, nodeName: n1, devices: [{name: n1-quarter0, attributes: {type: {string: quarter},
          numa: {int: 0}}, consumesCounters: [{counterSet: card, counters: {s0: {value: '1'}}}]}, {name: n1-quarter1, attributes: {
          type: {string: quarter}, numa: {int: 0}}, consumesCounters: [{counterSet: card, counters: {s1: {value: '1'}}}]},
      {name: n1-quarter2, attributes: {type: {string: quarter}, numa: {int: 0}}, consumesCounters: [{counterSet: card, counters: {
              s2: {value: '1'}}}]}, {name: n1-quarter3, attributes: {type: {string: quarter}, numa: {int: 0}}, consumesCounters: [
          {counterSet: card, counters: {s3: {value: '1'}}}]}, {name: n1-half0, attributes: {type: {string: half}, numa: {
            int: 0}}, consumesCounters: [{counterSet: card, counters: {s0: {value: '1'}, s1: {value: '1'}}}]}, {name: n1-half2,
        attributes: {type: {string: half}, numa: {int: 0}}, consumesCounters: [{counterSet: card, counters: {s2: {value: '1'},
              s3: {value: '1'}}}]}, {name: n1-full0, attributes: {type: {string: full}, numa: {int: 0}}, consumesCounters: [
          {counterSet: card, counters: {s0: {value: '1'}, s1: {value: '1'}, s2: {value: '1'}, s3: {value: '1'}}}]}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1-1}, spec: {driver: dev.example.com, pool: {name: n1,
      generation: 1, resourceSliceCount: 2}, nodeName: n1, sharedCounters: [{name: card, counters: {s0: {value: '1'}, s1: {
            value: '1'}, s2: {value: '1'}, s3: {value: '1'}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: full}, spec: {selectors: [{cel: {expression: 'device.attributes[''dev.example.com''].type
            == ''full'''}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: quarter}, spec: {selectors: [{cel: {expression: 'device.attributes[''dev.example.com''].type
            == ''quarter'''}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
