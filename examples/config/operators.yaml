# Gangs that operators declare, in each format: berth simulate|run --config examples/config/operators.yaml
# Keep the profiles that you need. Some operators overwrite schedulerName with these names.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: kai-scheduler
    plugins:
      multiPoint:
        enabled:
          - name: QueueCapacity
    pluginConfig:
      - name: KaiPodGroups
        args: {waitForPodGrouper: true}
  - schedulerName: volcano
    plugins:
      multiPoint:
        enabled:
          - name: VolcanoPodGroups
    pluginConfig:
      - name: VolcanoPodGroups
        args: {writePhase: true}
  - schedulerName: scheduler-plugins
    plugins:
      multiPoint:
        enabled:
          - name: SchedulerPluginsPodGroups
  - schedulerName: scheduler-plugins-scheduler  # KubeRay's name with --batch-scheduler=scheduler-plugins
    plugins:
      multiPoint:
        enabled:
          - name: SchedulerPluginsPodGroups
