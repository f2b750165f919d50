# A department has a memory limit of 100 GB, of which its team of CPU jobs has borrowed 70. Another department has borrowed all GPUs.
# The gang of the GPU team breaks the limit only with its second member.
apiVersion: v1
kind: Node
metadata: {name: n1}
status:
  allocatable: {cpu: '64', memory: 512Gi, pods: '110', nvidia.com/gpu: '8'}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: department}
spec:
  resources:
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: 100000, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: gpu-team}
spec:
  parentQueue: department
  resources:
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: 40000, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: cpu-team}
spec:
  parentQueue: department
  resources:
    gpu: {quota: 0, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: 0, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: other}
spec:
  resources:
    gpu: {quota: 0, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sibling
  labels: {kai.scheduler/queue: cpu-team}
spec:
  template:
    metadata:
      annotations: {berth.io/simulated-run-time: 20h}
    spec:
      containers:
      - name: main
        image: example.com/app
        resources:
          limits: {memory: 70G}
      restartPolicy: Never
      schedulerName: berth
---
apiVersion: batch/v1
kind: Job
metadata:
  name: borrower
  labels: {kai.scheduler/queue: other}
spec:
  template:
    metadata:
      annotations: {berth.io/simulated-run-time: 20h}
    spec:
      containers:
      - name: main
        image: example.com/app
        resources:
          limits: {memory: 10G, nvidia.com/gpu: '8'}
      restartPolicy: Never
      schedulerName: berth
