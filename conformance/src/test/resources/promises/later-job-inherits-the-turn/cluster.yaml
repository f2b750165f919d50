# Two equal jobs of one queue wait for a node. The running jobs take longer than four hours; one ends at hour 6.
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
  name: short
  labels: {kai.scheduler/queue: a}
spec:
  completionMode: Indexed
  completions: 1
  parallelism: 1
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
      nodeSelector: {kubernetes.io/hostname: n2}
    metadata:
      annotations: {berth.io/simulated-run-time: 6h}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: long
  labels: {kai.scheduler/queue: a}
spec:
  completionMode: Indexed
  completions: 1
  parallelism: 1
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
      nodeSelector: {kubernetes.io/hostname: n1}
    metadata:
      annotations: {berth.io/simulated-run-time: 40h}
