---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1, example.com/rack: r1}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: hall}, spec: {levels: [{nodeLabel: example.com/rack}]}}
---
{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: fit}, spec: {queue: team, minMember: 2, topologyConstraint: {
      topology: hall, requiredTopologyLevel: row}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: work}, spec: {parallelism: 2, completions: 2, template: {metadata: {
        labels: {kai.scheduler/queue: team}, annotations: {pod-group-name: fit}}, spec: {restartPolicy: Never, schedulerName: kai-scheduler,
        containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}
