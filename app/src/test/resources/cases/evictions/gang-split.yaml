apiVersion: v1
kind: Node
metadata: {name: g1}
status: {allocatable: {cpu: '32', memory: 16Gi, pods: '110', nvidia.com/gpu: '2'}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2}, status: {allocatable: {cpu: '32', memory: 16Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: train}, value: 50}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: urgent}, value: 75}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: lab}
spec:
  resources:
    gpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: mpi}, spec: {queue: lab, minMember: 3}}
---
apiVersion: v1
kind: Pod
metadata: {name: mpi-1, annotations: {pod-group-name: mpi}}
spec:
  nodeName: g1
  schedulerName: kai-scheduler
  priorityClassName: train
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
status: {startTime: '2026-01-01T02:00:00Z'}
---
apiVersion: v1
kind: Pod
metadata: {name: mpi-2, annotations: {pod-group-name: mpi}}
spec:
  nodeName: g1
  schedulerName: kai-scheduler
  priorityClassName: train
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
status: {startTime: '2026-01-01T02:00:00Z'}
---
apiVersion: v1
kind: Pod
metadata: {name: mpi-3, annotations: {pod-group-name: mpi}}
spec:
  nodeName: g2
  schedulerName: kai-scheduler
  priorityClassName: train
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
status: {startTime: '2026-01-01T02:00:00Z'}
---
apiVersion: v1
kind: Pod
metadata: {name: single, labels: {kai.scheduler/queue: lab}}
spec:
  nodeName: g2
  schedulerName: kai-scheduler
  priorityClassName: train
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
status: {startTime: '2026-01-01T01:00:00Z'}
---
apiVersion: v1
kind: Pod
metadata: {name: fix, labels: {kai.scheduler/queue: lab}}
spec:
  schedulerName: kai-scheduler
  priorityClassName: urgent
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
