---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a1, labels: {kubernetes.io/hostname: a1, topology.kubernetes.io/zone: a}},
  status: {allocatable: {cpu: '64', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b1, labels: {kubernetes.io/hostname: b1, topology.kubernetes.io/zone: b}},
  status: {allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b2, labels: {kubernetes.io/hostname: b2, topology.kubernetes.io/zone: b}},
  status: {allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/batch-min-member: '4'}},
  spec: {completionMode: Indexed, parallelism: 4, completions: 4, template: {metadata: {labels: {app: train}}, spec: {schedulerName: kai-scheduler,
        affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchLabels: {app: train}},
                topologyKey: topology.kubernetes.io/zone}]}}, containers: [{name: main, image: 'example.com/app:1', resources: {
              requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never}}}}
