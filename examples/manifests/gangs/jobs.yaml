# Two training jobs. Each needs all three of its workers to start.
apiVersion: batch/v1
kind: Job
metadata:
  name: resnet
  labels: {kai.scheduler/queue: vision}
  annotations: {kai.scheduler/batch-min-member: "3"}
spec:
  completionMode: Indexed
  completions: 3
  parallelism: 3
  backoffLimitPerIndex: 20 # evictions count too
  maxFailedIndexes: 0
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers:
      - name: worker
        image: example.com/train
        resources:
          limits: {nvidia.com/gpu: "1"}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: llama
  labels: {kai.scheduler/queue: language}
  annotations: {kai.scheduler/batch-min-member: "3"}
spec:
  completionMode: Indexed
  completions: 3
  parallelism: 3
  backoffLimitPerIndex: 20 # evictions count too
  maxFailedIndexes: 0
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers:
      - name: worker
        image: example.com/train
        resources:
          limits: {nvidia.com/gpu: "1"}
