# A service gets a new image, and each replica keeps its GPUs meanwhile. For examples/manifests/gpu-cluster.
- at: 0s
  create:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: llm, labels: {kai.scheduler/queue: serving, kai.scheduler/preemptibility: non-preemptible}}
    spec:
      replicas: 2
      strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
      selector: {matchLabels: {app: llm}}
      template:
        metadata: {labels: {app: llm}}
        spec:
          schedulerName: berth
          containers: [{name: server, image: "llm:1", resources: {limits: {nvidia.com/gpu: 2}}}]
# Training takes all other GPUs, and one more of its pods waits for any that come free.
- at: 1m
  create:
    apiVersion: batch/v1
    kind: Job
    metadata: {name: sweep, labels: {kai.scheduler/queue: research}}
    spec:
      parallelism: 13
      completions: 13
      template:
        spec:
          schedulerName: berth
          restartPolicy: Never
          containers: [{name: trial, image: train, resources: {limits: {nvidia.com/gpu: 2}}}]
- at: 10m
  apply:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: llm, labels: {kai.scheduler/queue: serving, kai.scheduler/preemptibility: non-preemptible}}
    spec:
      replicas: 2
      strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
      selector: {matchLabels: {app: llm}}
      template:
        metadata: {labels: {app: llm}}
        spec:
          schedulerName: berth
          containers: [{name: server, image: "llm:2", resources: {limits: {nvidia.com/gpu: 2}}}]
