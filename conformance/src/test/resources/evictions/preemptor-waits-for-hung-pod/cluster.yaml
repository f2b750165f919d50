# One node has a pod that never ends its termination, and the other a job of low priority. The urgent job me needs a node.
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: urgent}, value: 75}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: train}, value: 50}
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '64', memory: 1024Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '64', memory: 1024Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {
        quota: -1, limit: -1}, gpu: {quota: 16, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: hung, labels: {app: hung, kai.scheduler/queue: a}, uid: hung, creationTimestamp: '2025-12-31T10:00:00Z',
    deletionTimestamp: '2025-12-31T20:00:00Z', deletionGracePeriodSeconds: 30}, spec: {schedulerName: berth, priorityClassName: train,
    containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', nvidia.com/gpu: '8'}, limits: {
            nvidia.com/gpu: '8'}}}], nodeName: n0, restartPolicy: Never, priority: 50}, status: {phase: Running, startTime: '2025-12-31T10:00:00Z'}}
