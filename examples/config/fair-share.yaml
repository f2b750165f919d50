# A scheduler that shares the cluster among queues: berth simulate|run --config examples/config/fair-share.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: kai-scheduler
    plugins:
      multiPoint:
        enabled:
          - name: QueueCapacity
          - name: FairShare
