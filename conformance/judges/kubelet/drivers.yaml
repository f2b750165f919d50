# The profile of the group "drivers". Each story has a node pool of its own, and the waiting times are short.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: default-scheduler
    plugins: {multiPoint: {enabled: [{name: GpuCluster}]}}
    pluginConfig:
      - {name: QueueCapacity, args: {nodePoolLabel: pool}}
      - {name: FairShare, args: {defaultReclaimMinRuntime: 0s, defaultPreemptMinRuntime: 0s}}
      - {name: StaleGangEviction, args: {startErrorPeriod: 25s, stalenessGracePeriod: 5s}}
