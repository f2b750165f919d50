# The only job of the queue stuck names a Topology that does not exist. Two other queues want all GPUs.
---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {rack: r1}}, status: {allocatable: {cpu: '64', memory: 256Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {rack: r1}}, status: {allocatable: {cpu: '64', memory: 256Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g3, labels: {rack: r1}}, status: {allocatable: {cpu: '64', memory: 256Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: racks}, spec: {levels: [{nodeLabel: rack}]}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: stuck}, spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {
        quota: -1, limit: -1}, gpu: {quota: 2, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: one}, spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {
        quota: -1, limit: -1}, gpu: {quota: 2, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: two}, spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {
        quota: -1, limit: -1}, gpu: {quota: 2, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: typo, labels: {kai.scheduler/queue: stuck}, annotations: {kai.scheduler/batch-min-member: '2',
      kai.scheduler/topology: rack, kai.scheduler/topology-required-placement: rack}}, spec: {completions: 2, parallelism: 2, backoffLimit: 100,
    template: {spec: {schedulerName: berth, restartPolicy: Never, containers: [{name: main, image: example.com/train, resources: {
              limits: {nvidia.com/gpu: '8'}}}]}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: sweep, labels: {kai.scheduler/queue: one}, annotations: {}}, spec: {completions: 12,
    parallelism: 12, backoffLimit: 100, template: {spec: {schedulerName: berth, restartPolicy: Never, containers: [{name: main,
            image: example.com/train, resources: {limits: {nvidia.com/gpu: '2'}}}]}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: tune, labels: {kai.scheduler/queue: two}, annotations: {}}, spec: {completions: 12,
    parallelism: 12, backoffLimit: 100, template: {spec: {schedulerName: berth, restartPolicy: Never, containers: [{name: main,
            image: example.com/train, resources: {limits: {nvidia.com/gpu: '2'}}}]}}}}
