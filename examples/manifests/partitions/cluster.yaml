# Two nodes with one GPU each, which can be used whole or in halves. The replicas of embed are spread, and take half of each GPU.
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: half},
  spec: {selectors: [{cel: {expression: 'device.attributes["gpu.example.com"].profile == "half"'}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: whole},
  spec: {selectors: [{cel: {expression: 'device.attributes["gpu.example.com"].profile == "whole"'}}]}}
---
{apiVersion: v1, kind: Node, metadata: {name: gpu-1}, status: {allocatable: {cpu: "16", memory: 64Gi, pods: "110"}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-1-counters}
spec:
  driver: gpu.example.com
  nodeName: gpu-1
  pool: {name: gpu-1, generation: 1, resourceSliceCount: 2}
  sharedCounters: [{name: card, counters: {memory: {value: 80Gi}}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-1-devices}
spec:
  driver: gpu.example.com
  nodeName: gpu-1
  pool: {name: gpu-1, generation: 1, resourceSliceCount: 2}
  devices:
    - {name: whole, attributes: {profile: {string: whole}}, consumesCounters: [{counterSet: card, counters: {memory: {value: 80Gi}}}]}
    - {name: half-0, attributes: {profile: {string: half}}, consumesCounters: [{counterSet: card, counters: {memory: {value: 40Gi}}}]}
    - {name: half-1, attributes: {profile: {string: half}}, consumesCounters: [{counterSet: card, counters: {memory: {value: 40Gi}}}]}
---
{apiVersion: v1, kind: Node, metadata: {name: gpu-2}, status: {allocatable: {cpu: "16", memory: 64Gi, pods: "110"}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-2-counters}
spec:
  driver: gpu.example.com
  nodeName: gpu-2
  pool: {name: gpu-2, generation: 1, resourceSliceCount: 2}
  sharedCounters: [{name: card, counters: {memory: {value: 80Gi}}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gpu-2-devices}
spec:
  driver: gpu.example.com
  nodeName: gpu-2
  pool: {name: gpu-2, generation: 1, resourceSliceCount: 2}
  devices:
    - {name: whole, attributes: {profile: {string: whole}}, consumesCounters: [{counterSet: card, counters: {memory: {value: 80Gi}}}]}
    - {name: half-0, attributes: {profile: {string: half}}, consumesCounters: [{counterSet: card, counters: {memory: {value: 40Gi}}}]}
    - {name: half-1, attributes: {profile: {string: half}}, consumesCounters: [{counterSet: card, counters: {memory: {value: 40Gi}}}]}
