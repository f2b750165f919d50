# The scheduler of the seeded clusters that have gangs.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - plugins: {multiPoint: {enabled: [{name: QueueCapacity}, {name: KaiPodGroups}]}}
