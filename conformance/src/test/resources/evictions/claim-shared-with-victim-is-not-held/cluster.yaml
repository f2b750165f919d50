# The pod new evicts old for its CPUs, and shares its claim. A rival of the same priority waits for a GPU.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0-0}, spec: {driver: dev.example.com, pool: {name: n0,
      generation: 1, resourceSliceCount: 1}, nodeName: n0, devices: [{name: n0-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {selectors: [{cel: {expression: 'device.attributes[''dev.example.com''].type
            == ''gpu'''}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: model}, spec: {devices: {requests: [{name: r0, exactly: {
            deviceClassName: gpu, count: 1}}]}}}
