# Values for a GPU batch cluster with an autoscaler: the profile of examples/config/gpu-autoscaled.yaml.
gpuCluster: true
config:
  profiles:
    - schedulerName: berth
      pluginConfig:
        - name: QueueCapacity
          args:
            nodeProvisionTime: 3m # the cluster can grow, and a new node offers its GPUs within this time
