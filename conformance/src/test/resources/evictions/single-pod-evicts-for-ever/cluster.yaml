# An urgent pod needs a device that spans two hosts. A replica uses the part on one host.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: mesh-0}, spec: {driver: dev.example.com, pool: {name: mesh,
      generation: 1, resourceSliceCount: 2}, perDeviceNodeSelection: true, devices: [{name: n0-host, attributes: {type: {
            string: host}, numa: {int: 0}}, nodeName: n0, consumesCounters: [{counterSet: card, counters: {n0: {value: '1'}}}]},
      {name: n1-host, attributes: {type: {string: host}, numa: {int: 0}}, nodeName: n1, consumesCounters: [{counterSet: card,
            counters: {n1: {value: '1'}}}]}, {name: pair0, attributes: {type: {string: pair}, numa: {int: 0}}, nodeSelector: {
          nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n0, n1]}]}]}, consumesCounters: [
          {counterSet: card, counters: {n0: {value: '1'}, n1: {value: '1'}}}]}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: mesh-1}, spec: {driver: dev.example.com, pool: {name: mesh,
      generation: 1, resourceSliceCount: 2}, perDeviceNodeSelection: true, sharedCounters: [{name: card, counters: {n0: {
            value: '1'}, n1: {value: '1'}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: host}, spec: {selectors: [{cel: {expression: 'device.attributes[''dev.example.com''].type
            == ''host'''}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: pair}, spec: {selectors: [{cel: {expression: 'device.attributes[''dev.example.com''].type
            == ''pair'''}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: slice}, spec: {devices: {requests: [{name: r0, exactly: {
            deviceClassName: pair, count: 1}}]}}}
