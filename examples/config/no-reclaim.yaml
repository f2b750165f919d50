# Queues and gangs in the order of arrival, with no reclaim: berth simulate|run --config examples/config/no-reclaim.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: berth
    plugins:
      multiPoint:
        enabled:
          - name: QueueCapacity
          - name: GpuPacking
