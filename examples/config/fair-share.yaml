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
        disabled:
          - name: PrioritySort # FairShare orders the pods
    pluginConfig:
      - name: QueueCapacity
        args:
          preemptAtLimit: true # a pod at a limit preempts lower priorities of its queue
