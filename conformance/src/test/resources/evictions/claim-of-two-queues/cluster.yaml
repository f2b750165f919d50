# Of eight GPUs, two queues share a claim of two, a loan has four, and two are free. The owner asks for six.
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
      name: n1, generation: 1, resourceSliceCount: 1}, devices: [{name: g0}, {name: g1}]}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 2, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: d}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 2, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: b}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 6, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: c}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 0, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: common}, spec: {devices: {requests: [{name: gpus, exactly: {
            deviceClassName: gpu, count: 2}}]}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: four}, spec: {spec: {devices: {requests: [{name: gpus,
            exactly: {deviceClassName: gpu, count: 4}}]}}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: six}, spec: {spec: {devices: {requests: [{name: gpus,
            exactly: {deviceClassName: gpu, count: 6}}]}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: steady0, labels: {kai.scheduler/queue: a}}, spec: {parallelism: 1, completions: 1,
    backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never, containers: [{name: main,
            image: work, resources: {requests: {cpu: 4}, claims: [{name: gpus}]}}], resourceClaims: [{name: gpus, resourceClaimName: common}],
        nodeSelector: {kubernetes.io/hostname: n0}}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: steady1, labels: {kai.scheduler/queue: d}}, spec: {parallelism: 1, completions: 1,
    backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never, containers: [{name: main,
            image: work, resources: {requests: {cpu: 4}, claims: [{name: gpus}]}}], resourceClaims: [{name: gpus, resourceClaimName: common}],
        nodeSelector: {kubernetes.io/hostname: n0}}}}}
