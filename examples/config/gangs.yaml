# Fair share among queues, with gangs placed whole: berth simulate|run --config examples/config/gangs.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: kai-scheduler
    plugins:
      multiPoint:
        enabled:
          - name: QueueCapacity # places the gangs of KAI's format
          - name: FairShare
