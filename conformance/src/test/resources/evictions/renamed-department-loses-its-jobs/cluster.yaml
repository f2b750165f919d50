# A team names its new parent 100 ms before that queue exists. Its gang runs within its quota, and another team waits.
---
{apiVersion: v1, kind: Node, metadata: {name: gpu-1}, status: {allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}}}
---
{apiVersion: v1, kind: Node, metadata: {name: gpu-2}, status: {allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}}}
---
{apiVersion: v1, kind: Node, metadata: {name: gpu-3}, status: {allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: science}, spec: {resources: {cpu: {quota: -1, limit: -1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 16, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: vision}, spec: {parentQueue: science, reclaimMinRuntime: 48h,
    resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: 16, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: search}, spec: {resources: {cpu: {quota: -1, limit: -1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 8, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: students}, spec: {reclaimMinRuntime: 4h, resources: {cpu: {
        quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: 0, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: training, labels: {kai.scheduler/queue: vision}, annotations: {kai.scheduler/batch-min-member: '2'}},
  spec: {completionMode: Indexed, parallelism: 2, completions: 2, backoffLimitPerIndex: 20, template: {spec: {schedulerName: berth,
        restartPolicy: Never, containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}
