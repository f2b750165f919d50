# A gang runs on two nodes, and later pods of equal priority wait. One node is drained, and is back after four minutes.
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
metadata: {name: a}
spec:
  resources:
    gpu: {quota: 16, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: gang
  labels: {kai.scheduler/queue: a}
  annotations: {kai.scheduler/batch-min-member: '2'}
spec:
  completionMode: Indexed
  completions: 2
  parallelism: 2
  backoffLimitPerIndex: 20
  maxFailedIndexes: 0
  template:
    spec:
      containers:
      - name: main
        image: example.com/app
        resources:
          requests: {cpu: '1'}
          limits: {nvidia.com/gpu: '8'}
      restartPolicy: Never
      schedulerName: berth
    metadata:
      annotations: {berth.io/simulated-run-time: 10h}
