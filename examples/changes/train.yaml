apiVersion: batch/v1
kind: Job
metadata:
  name: train
  labels: {kai.scheduler/queue: research}
  annotations:
    kai.scheduler/batch-min-member: "2" # both workers start together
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
      schedulerName: berth
      restartPolicy: Never
      activeDeadlineSeconds: 86400 # for each pod, from its start
      containers:
        - name: worker # must not exit with 0 on SIGTERM
          image: example.com/train
          resources:
            requests: {cpu: "32", memory: 256Gi}
            limits: {nvidia.com/gpu: "8"}
