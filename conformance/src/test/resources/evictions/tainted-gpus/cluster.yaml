# A rule taints the eight GPUs of one of two nodes. Two equal teams each want eight GPUs.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '64', memory: 512Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0-gpu}, spec: {driver: gpu.example.com, nodeName: n0, pool: {
      name: n0, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}, {name: gpu-1}, {name: gpu-2}, {name: gpu-3}, {
        name: gpu-4}, {name: gpu-5}, {name: gpu-6}, {name: gpu-7}]}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '64', memory: 512Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1-gpu}, spec: {driver: gpu.example.com, nodeName: n1, pool: {
      name: n1, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}, {name: gpu-1}, {name: gpu-2}, {name: gpu-3}, {
        name: gpu-4}, {name: gpu-5}, {name: gpu-6}, {name: gpu-7}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {selectors: [{cel: {expression: device.driver
            == 'gpu.example.com'}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: g1}, spec: {spec: {devices: {requests: [{name: r,
            exactly: {deviceClassName: gpu, count: 1}}]}}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceTaintRule, metadata: {name: repair}, spec: {deviceSelector: {pool: n1}, taint: {key: example.com/repair,
      effect: NoSchedule}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 2, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: b}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 2, limit: -1, overQuotaWeight: 1}}}}
