# Values for a GPU batch cluster: the profile of examples/config/gpu-cluster.yaml.
gpuCluster: true
