# A head and two workers that start together. Ray's autoscaler may add six more workers, which a reclaim takes first.
apiVersion: ray.io/v1
kind: RayCluster
metadata:
  name: tune
  labels: {kai.scheduler/queue: research}
spec:
  enableInTreeAutoscaling: true
  headGroupSpec:
    template:
      spec:
        schedulerName: berth
        containers:
          - name: head
            image: example.com/ray
            resources:
              requests: {cpu: "2", memory: 8Gi}
  workerGroupSpecs:
    - groupName: gpu
      minReplicas: 2
      replicas: 2
      maxReplicas: 8
      template:
        spec:
          schedulerName: berth
          containers:
            - name: worker
              image: example.com/ray
              resources:
                requests: {cpu: "16", memory: 128Gi}
                limits: {nvidia.com/gpu: "4"}
