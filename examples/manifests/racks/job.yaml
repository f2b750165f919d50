# A training job that needs two whole nodes in one rack.
apiVersion: batch/v1
kind: Job
metadata:
  name: train
  labels: {kai.scheduler/queue: research}
  annotations:
    kai.scheduler/batch-min-member: "2"
    kai.scheduler/topology: racks
    kai.scheduler/topology-required-placement: rack
spec:
  completionMode: Indexed
  completions: 2
  parallelism: 2
  backoffLimitPerIndex: 20 # evictions count too
  maxFailedIndexes: 0
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers: [{name: worker, image: example.com/train, resources: {limits: {nvidia.com/gpu: "2"}}}]
