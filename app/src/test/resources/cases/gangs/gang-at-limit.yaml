---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: 4, limit: 4, overQuotaWeight: 1}}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {kubernetes.io/hostname: g2}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g3, labels: {kubernetes.io/hostname: g3}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g4, labels: {kubernetes.io/hostname: g4}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: low}, value: 10}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: sweep, labels: {kai.scheduler/queue: team}}, spec: {completionMode: Indexed,
    parallelism: 4, completions: 4, template: {metadata: {labels: {app: sweep}}, spec: {schedulerName: kai-scheduler, priorityClassName: low,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}],
        restartPolicy: Never}}}}
