# Six pods of 1 CPU each. The queue label is on the workloads, not in their templates.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels: {kai.scheduler/queue: team}
spec:
  replicas: 3
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      schedulerName: kai-scheduler
      containers:
        - {name: main, image: example.com/web, resources: {requests: {cpu: 1}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: train
  labels: {kai.scheduler/queue: team}
spec:
  parallelism: 3
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/train, resources: {requests: {cpu: 1}}}
