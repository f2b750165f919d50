apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
    plugins: {multiPoint: {enabled: [{name: QueueCapacity}, {name: OPSche}]}}
    pluginConfig: [{name: OPSche, args: {maxMoves: 99, minPendingTime: 0s, protectServices: false}}]
