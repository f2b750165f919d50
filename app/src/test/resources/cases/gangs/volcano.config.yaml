---
{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [{schedulerName: volcano, plugins: {
        multiPoint: {enabled: [{name: VolcanoPodGroups}]}}}]}
