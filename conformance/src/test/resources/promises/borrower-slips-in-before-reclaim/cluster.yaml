# With gpu-cluster.yaml, a runs a job of 20 hours on one node, and one of 20 minutes on half of the other. Within a second, a
# submits a large job, b asks for its node, and a submits a small job.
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
apiVersion: batch/v1
kind: Job
metadata:
  name: old
  labels: {kai.scheduler/queue: a}
spec:
  parallelism: 1
  completions: 1
  backoffLimit: 100
  template:
    spec:
      schedulerName: berth
      priorityClassName: train
      restartPolicy: Never
      containers:
      - name: main
        image: work
        resources:
          limits: {nvidia.com/gpu: 8}
