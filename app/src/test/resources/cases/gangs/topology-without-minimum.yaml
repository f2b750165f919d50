---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: dc}, spec: {levels: [{nodeLabel: rack}]}}
---
{apiVersion: v1, kind: Node, metadata: {name: a1, labels: {kubernetes.io/hostname: a1, rack: a}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a2, labels: {kubernetes.io/hostname: a2, rack: a}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b1, labels: {kubernetes.io/hostname: b1, rack: b}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b2, labels: {kubernetes.io/hostname: b2, rack: b}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: c1, labels: {kubernetes.io/hostname: c1, rack: c}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: c2, labels: {kubernetes.io/hostname: c2, rack: c}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/topology: dc,
      kai.scheduler/topology-required-placement: rack}}, spec: {completionMode: Indexed, parallelism: 2, completions: 2,
    template: {metadata: {labels: {app: train}}, spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1',
            resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '2'}}}], restartPolicy: Never}}}}
