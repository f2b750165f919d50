# A scheduler for a GPU batch cluster with an autoscaler: berth simulate|run --config examples/config/gpu-autoscaled.yaml
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
  - schedulerName: berth
    plugins:
      multiPoint:
        enabled:
          - name: GpuCluster # queues with fair share, gangs, backfill and packing
    pluginConfig:
      - name: QueueCapacity
        args:
          nodeProvisionTime: 3m # the cluster can grow, and a new node offers its GPUs within this time
