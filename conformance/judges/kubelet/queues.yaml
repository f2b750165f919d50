# The profile of the group "evictions". Each story has a node pool of its own, and the waiting times are short.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
    plugins:
      multiPoint:
        enabled:
          - name: QueueCapacity
          - name: FairShare
          - name: KaiPodGroups
          - name: Backfill
          - name: StaleGangEviction
          - name: OPSche
        disabled: [{name: PrioritySort}]
    pluginConfig:
      - {name: QueueCapacity, args: {preemptAtLimit: true, nodePoolLabel: pool}}
      - {name: FairShare, args: {reclaimPolicy: kai, defaultReclaimMinRuntime: 0s, defaultPreemptMinRuntime: 0s}}
      - {name: OPSche, args: {mode: scheduling-failure, minPendingTime: 0s, maxMoves: 10, protectServices: false}}
      - {name: Backfill, args: {holdAfter: 30s}}
      - {name: StaleGangEviction, args: {stalenessGracePeriod: 20s}}
