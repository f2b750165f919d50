# A scheduler for a GPU batch cluster: berth simulate|run --config examples/config/gpu-cluster.yaml
# Add --feature-gates=DRAPreemption=true where pods get their GPUs through claims.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: berth
    plugins:
      multiPoint:
        enabled:
          - name: QueueCapacity # quotas and limits
          - name: FairShare # lends unused GPUs, and reclaims them
          - name: KaiPodGroups # gangs
          - name: Backfill # keeps room for the first waiting job, and for the lost member of a gang
          - name: GpuPacking
        disabled:
          - name: PrioritySort # FairShare orders the pods
    pluginConfig:
      - name: QueueCapacity
        args:
          preemptAtLimit: true # a job at its queue's limit preempts lower priorities of that queue
      - name: FairShare
        args: # a job runs at least this long before it can be evicted
          defaultReclaimMinRuntime: 2m
          defaultPreemptMinRuntime: 2m
      - name: KaiPodGroups
        args:
          stalenessGracePeriod: 5m # a gang that stays below its minimum gives its GPUs back
