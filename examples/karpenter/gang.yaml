# A gang whose five nodes must be in one zone. Karpenter knows nothing of gangs, so the pods name the zone.
apiVersion: batch/v1
kind: Job
metadata:
  name: train
  labels: {kai.scheduler/queue: research}
  annotations:
    kai.scheduler/batch-min-member: "5"
spec:
  completionMode: Indexed
  completions: 5
  parallelism: 5
  backoffLimitPerIndex: 20
  maxFailedIndexes: 0
  template:
    metadata:
      annotations:
        karpenter.sh/do-not-disrupt: "true"
    spec:
      schedulerName: berth
      restartPolicy: Never
      nodeSelector:
        topology.kubernetes.io/zone: zone-b
      containers:
        - name: main
          image: example.com/train:1
          resources:
            limits: {nvidia.com/gpu: 8}
