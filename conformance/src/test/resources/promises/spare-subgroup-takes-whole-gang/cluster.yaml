# A PodGroup has three replicas of two nodes each, and minSubGroup: 2. The third runs on borrowed nodes. Their owner asks for one.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: train}
value: 50
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: urgent}
value: 90
---
apiVersion: v1
kind: Node
metadata: {name: gpu-1}
status:
  allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-2}
status:
  allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-3}
status:
  allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-4}
status:
  allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-5}
status:
  allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-6}
status:
  allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: a}
spec:
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 32, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: b}
spec:
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 16, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2alpha2
kind: PodGroup
metadata: {name: model}
spec:
  queue: a
  priorityClassName: train
  minSubGroup: 2
  subGroups:
  - {name: replica0, minMember: 2}
  - {name: replica1, minMember: 2}
  - {name: replica2, minMember: 2}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: replica0
  labels: {kai.scheduler/queue: a}
spec:
  parallelism: 2
  completions: 2
  backoffLimit: 100
  template:
    metadata:
      annotations: {pod-group-name: model}
      labels: {kai.scheduler/subgroup-name: replica0}
    spec:
      schedulerName: berth
      priorityClassName: train
      restartPolicy: Never
      containers:
      - name: main
        image: work
        resources:
          limits: {nvidia.com/gpu: 8}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: replica1
  labels: {kai.scheduler/queue: a}
spec:
  parallelism: 2
  completions: 2
  backoffLimit: 100
  template:
    metadata:
      annotations: {pod-group-name: model}
      labels: {kai.scheduler/subgroup-name: replica1}
    spec:
      schedulerName: berth
      priorityClassName: train
      restartPolicy: Never
      containers:
      - name: main
        image: work
        resources:
          limits: {nvidia.com/gpu: 8}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: replica2
  labels: {kai.scheduler/queue: a}
spec:
  parallelism: 2
  completions: 2
  backoffLimit: 100
  template:
    metadata:
      annotations: {pod-group-name: model}
      labels: {kai.scheduler/subgroup-name: replica2}
    spec:
      schedulerName: berth
      priorityClassName: train
      restartPolicy: Never
      containers:
      - name: main
        image: work
        resources:
          limits: {nvidia.com/gpu: 8}
