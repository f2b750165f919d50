# Two pools are under one root whose GPU limit equals the cluster. In each, a job waits for the whole node.
apiVersion: v1
kind: Node
metadata:
  name: h1
  labels: {kai.scheduler/node-pool: h100}
status:
  allocatable: {cpu: '64', memory: 512Gi, pods: '110', nvidia.com/gpu: '8'}
---
apiVersion: v1
kind: Node
metadata:
  name: t1
  labels: {kai.scheduler/node-pool: t4}
status:
  allocatable: {cpu: '64', memory: 512Gi, pods: '110', nvidia.com/gpu: '8'}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: root}
spec:
  resources:
    gpu: {quota: 16, limit: 16, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata:
  name: a
  labels: {kai.scheduler/node-pool: h100}
spec:
  resources:
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
  parentQueue: root
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata:
  name: b
  labels: {kai.scheduler/node-pool: t4}
spec:
  resources:
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
  parentQueue: root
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
          limits: {nvidia.com/gpu: '4'}
      restartPolicy: Never
      schedulerName: berth
    metadata:
      annotations: {berth.io/simulated-run-time: 3h50m}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: even
  labels: {kai.scheduler/queue: b}
spec:
  completionMode: Indexed
  completions: 30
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
          limits: {nvidia.com/gpu: '4'}
      restartPolicy: Never
      schedulerName: berth
    metadata:
      annotations: {berth.io/simulated-run-time: 20m}
