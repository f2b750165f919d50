# A scheduler that keeps pods within the limits and quotas of their queues: berth simulate|run --config examples/config/queues.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
effectiveRequests: perContainer # the default with QueueCapacity; or upstream
profiles:
  - schedulerName: kai-scheduler
    plugins:
      multiPoint:
        enabled:
          - name: QueueCapacity
