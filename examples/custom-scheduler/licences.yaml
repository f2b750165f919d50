# A profile with queues, plans and the sample plugin Licences; see docs/guides/stateful-plugin.md.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: default-scheduler
  plugins:
    multiPoint:
      enabled: [{name: QueueCapacity}, {name: FairShare}, {name: OPSche}, {name: Licences}]
  pluginConfig:
  - name: Licences
    args: {count: 2}
