# A PodGroup has a head and four workers, of which it needs two. An owner needs the node of the two workers that started first.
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
  allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 4}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-3}
status:
  allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 4}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: a}
spec:
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: b}
spec:
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2alpha2
kind: PodGroup
metadata: {name: cluster}
spec:
  queue: a
  priorityClassName: train
  minMember: 3
  subGroups:
  - {name: head, minMember: 1}
  - {name: workers, minMember: 2}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: head
  labels: {kai.scheduler/queue: a}
spec:
  parallelism: 1
  completions: 1
  backoffLimit: 100
  template:
    metadata:
      annotations: {pod-group-name: cluster}
      labels: {kai.scheduler/subgroup-name: head}
    spec:
      schedulerName: berth
      priorityClassName: train
      restartPolicy: Never
      containers:
      - name: main
        image: work
        resources:
          limits: {cpu: 1}
      nodeSelector: {kubernetes.io/hostname: gpu-2}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: early
  labels: {kai.scheduler/queue: a}
spec:
  parallelism: 2
  completions: 2
  backoffLimit: 100
  template:
    metadata:
      annotations: {pod-group-name: cluster}
      labels: {kai.scheduler/subgroup-name: workers}
    spec:
      schedulerName: berth
      priorityClassName: train
      restartPolicy: Never
      containers:
      - name: main
        image: work
        resources:
          limits: {nvidia.com/gpu: 4}
      nodeSelector: {kubernetes.io/hostname: gpu-1}
