---
{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{schedulerName: kai-scheduler,
      plugins: {multiPoint: {enabled: [{name: QueueCapacity}, {name: FairShare}, {name: KaiPodGroups}], disabled: [{name: PrioritySort}]}},
      pluginConfig: [{name: KaiPodGroups, args: {stalenessGracePeriod: 60s}}]}]}
