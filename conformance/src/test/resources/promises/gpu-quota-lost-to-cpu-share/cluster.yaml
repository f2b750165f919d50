# Two queues have GPU quotas of 12 and 4, and the CPU quota 0 with weight 1, as KAI's chart sets it. The small one has borrowed
# all 16 GPUs.
apiVersion: v1
kind: Node
metadata: {name: n1}
status:
  allocatable: {cpu: '64', memory: 512Gi, pods: '110', nvidia.com/gpu: '8'}
---
apiVersion: v1
kind: Node
metadata: {name: n2}
status:
  allocatable: {cpu: '64', memory: 512Gi, pods: '110', nvidia.com/gpu: '8'}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: large}
spec:
  resources:
    gpu: {quota: 12, limit: -1, overQuotaWeight: 1}
    cpu: {quota: 0, limit: -1, overQuotaWeight: 1}
    memory: {quota: 0, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: small}
spec:
  resources:
    gpu: {quota: 4, limit: -1, overQuotaWeight: 1}
    cpu: {quota: 0, limit: -1, overQuotaWeight: 1}
    memory: {quota: 0, limit: -1, overQuotaWeight: 1}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: borrower
  labels: {kai.scheduler/queue: small}
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  backoffLimitPerIndex: 20
  maxFailedIndexes: 0
  template:
    spec:
      containers:
      - name: main
        image: example.com/app
        resources:
          requests: {cpu: '30'}
          limits: {nvidia.com/gpu: '4'}
      restartPolicy: Never
      schedulerName: berth
    metadata:
      annotations: {berth.io/simulated-run-time: 20h}
