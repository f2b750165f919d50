# On each node, six GPUs run within a quota and two are lent. The owner asks for four GPUs, or else two.
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: train}, value: 50}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
---
{apiVersion: v1, kind: Node, metadata: {name: n0, labels: {kubernetes.io/hostname: n0}}, status: {allocatable: {cpu: 64, memory: 512Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0}, spec: {driver: gpu.example.com, nodeName: n0, pool: {
      name: n0, generation: 1, resourceSliceCount: 1}, devices: [{name: g0}, {name: g1}, {name: g2}, {name: g3}, {name: g4}, {
        name: g5}, {name: g6}, {name: g7}]}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {kubernetes.io/hostname: n1}}, status: {allocatable: {cpu: 64, memory: 512Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1}, spec: {driver: gpu.example.com, nodeName: n1, pool: {
      name: n1, generation: 1, resourceSliceCount: 1}, devices: [{name: g0}, {name: g1}, {name: g2}, {name: g3}, {name: g4}, {
        name: g5}, {name: g6}, {name: g7}]}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 12, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: b}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 4, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: c}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 0, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: six}, spec: {spec: {devices: {requests: [{name: gpus,
            exactly: {deviceClassName: gpu, count: 6}}]}}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: two}, spec: {spec: {devices: {requests: [{name: gpus,
            exactly: {deviceClassName: gpu, count: 2}}]}}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: wanted}, spec: {spec: {devices: {requests: [{name: gpus,
            firstAvailable: [{name: four, deviceClassName: gpu, count: 4}, {name: two, deviceClassName: gpu, count: 2}]}]}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: steady0, labels: {kai.scheduler/queue: a}}, spec: {parallelism: 1, completions: 1,
    backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never, containers: [{name: main,
            image: work, resources: {requests: {cpu: 4}, claims: [{name: gpus}]}}], resourceClaims: [{name: gpus, resourceClaimTemplateName: six}]}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: steady1, labels: {kai.scheduler/queue: a}}, spec: {parallelism: 1, completions: 1,
    backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never, containers: [{name: main,
            image: work, resources: {requests: {cpu: 4}, claims: [{name: gpus}]}}], resourceClaims: [{name: gpus, resourceClaimTemplateName: six}]}}}}
