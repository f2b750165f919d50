# Two Jobs of two workers. An eviction or a drain restarts the JobSet, as often as need be.
apiVersion: jobset.x-k8s.io/v1alpha2
kind: JobSet
metadata:
  name: pretrain
  labels: {kai.scheduler/queue: research}
spec:
  failurePolicy:
    maxRestarts: 3 # for crashes
    rules:
      - name: evicted
        action: RestartJobSetAndIgnoreMaxRestarts
        onJobFailureReasons: [PodFailurePolicy]
  replicatedJobs:
    - name: workers
      replicas: 2
      template:
        metadata:
          annotations: # each Job stays within one rack
            kai.scheduler/topology: racks
            kai.scheduler/topology-required-placement: rack
        spec:
          completions: 2
          parallelism: 2
          backoffLimit: 0
          podFailurePolicy:
            rules:
              - action: FailJob
                onPodConditions: [{type: DisruptionTarget}]
          template:
            spec:
              schedulerName: berth
              restartPolicy: Never
              containers:
                - name: worker # must not exit with 0 on SIGTERM
                  image: example.com/train
                  resources:
                    requests: {cpu: "16", memory: 128Gi}
                    limits: {nvidia.com/gpu: "4"}
