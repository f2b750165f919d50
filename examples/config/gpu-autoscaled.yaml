# A scheduler for a GPU batch cluster with an autoscaler: berth simulate|run --config examples/config/gpu-autoscaled.yaml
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
          - name: StaleGangEviction # evicts broken gangs, in every format
          - name: GpuPacking
        disabled:
          - name: PrioritySort # FairShare orders the pods
    pluginConfig:
      - name: QueueCapacity
        args:
          preemptAtLimit: true # a job at its queue's limit preempts lower priorities of that queue
          nodePoolLabel: kai.scheduler/node-pool # a queue with this label has the nodes with the same value
          writeQueueStatus: true # for kubectl get queues; false where KAI's queue controller runs
          queueStatusInterval: 10s # a busy queue costs six requests a minute
          foldReports: true # a waiting pod gets one event for each cause
          resizesCountNominatedPods: true # a resize leaves a preemptor its part of the limit
          nodeProvisionTime: 3m # the cluster can grow, and a new node offers its GPUs within this time
      - name: FairShare
        args:
          reclaimPolicy: leastLostWork # a loan evicts no long-running job
          defaultReclaimMinRuntime: 2m # a job runs at least this long before it can be evicted
          defaultPreemptMinRuntime: 2m
          serversOverrideProtection: true # a service that scales up within its quota waits only for that time
      - name: Backfill
        args:
          replicaHold: 2m # a replica keeps its GPUs and its quota through a rollout
          # A gang keeps a new node while its other nodes are starting.
          # A new job also waits up to two minutes for a starting node before a costly eviction.
          newNodeHold: 5m
      - name: GpuPacking
        args:
          keepServersTogether: true # replicas and notebooks share nodes, so that large jobs find whole ones
      - name: StaleGangEviction
        args:
          stalenessGracePeriod: 5m # a gang that stays below its minimum gives its GPUs back
