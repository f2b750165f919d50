apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: berth
    plugins: {multiPoint: {enabled: [{name: QueueCapacity}]}}
    pluginConfig: [{name: QueueCapacity, args: {queueLabel: example.com/queue}}]
  - schedulerName: batch
    plugins: {multiPoint: {enabled: [{name: QueueCapacity}]}}
    pluginConfig: [{name: QueueCapacity, args: {queueLabel: example.com/queue}}]
