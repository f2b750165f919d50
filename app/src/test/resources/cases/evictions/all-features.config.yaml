apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection: {leaderElect: false}
profiles:
  - schedulerName: berth
    plugins:
      multiPoint: {enabled: [{name: QueueCapacity}, {name: FairShare}, {name: OPSche}], disabled: [{name: PrioritySort}]}
    pluginConfig:
      - {name: QueueCapacity, args: {writeQueueStatus: true}}
      - {name: OPSche, args: {mode: periodic, maxMoves: 10, minPendingTime: 0s, protectServices: false}}
