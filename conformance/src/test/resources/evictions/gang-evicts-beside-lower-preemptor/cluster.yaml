# In one queue, mid has just evicted low when top arrives. The gang valued, which outranks mid, has the other nodes.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n3}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0-0}, spec: {driver: gpu.example.com, pool: {name: n0,
      generation: 1, resourceSliceCount: 1}, nodeName: n0, devices: [{name: n0-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1-0}, spec: {driver: gpu.example.com, pool: {name: n1,
      generation: 1, resourceSliceCount: 1}, nodeName: n1, devices: [{name: n1-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n2-0}, spec: {driver: gpu.example.com, pool: {name: n2,
      generation: 1, resourceSliceCount: 1}, nodeName: n2, devices: [{name: n2-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n3-0}, spec: {driver: gpu.example.com, pool: {name: n3,
      generation: 1, resourceSliceCount: 1}, nodeName: n3, devices: [{name: n3-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {selectors: [{cel: {expression: 'device.attributes[''gpu.example.com''].type
            == ''gpu'''}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p30}, value: 30}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p10}, value: 10}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: 100, limit: -1, overQuotaWeight: 1}}}}
