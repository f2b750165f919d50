# Berth in the place of KAI-Scheduler's scheduler and binder: berth simulate|run --config examples/config/kai.yaml
# docs/guides/from-kai.md has the steps there and back.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: kai-scheduler # no workload has to change, and KAI's pod-grouper still serves them
    plugins:
      multiPoint:
        enabled:
          - name: GpuCluster
    pluginConfig:
      - name: QueueCapacity
        args:
          defaultQueue: default-queue # as in KAI; without it, a pod that has no PodGroup yet would pass all limits
          extraResources: [] # as in KAI, a TPU or another accelerator does not count as a GPU
          writeQueueStatus: false # KAI's queue controller writes it
      - name: FairShare
        args:
          reclaimPolicy: leastLostWork # the default; or kai, for KAI's own choice of victims
      - name: KaiPodGroups
        args:
          waitForPodGrouper: true # the pods of custom workloads wait for their PodGroups
