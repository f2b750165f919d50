- at: 1h
  create:
  - apiVersion: batch/v1
    kind: Job
    metadata:
      name: owner
      labels: {kai.scheduler/queue: gpu-team}
      annotations: {kai.scheduler/batch-min-member: '2'}
    spec:
      completionMode: Indexed
      completions: 2
      parallelism: 2
      template:
        metadata:
          annotations: {berth.io/simulated-run-time: 10h}
        spec:
          containers:
          - name: main
            image: example.com/app
            resources:
              limits: {memory: 20G, nvidia.com/gpu: '4'}
          restartPolicy: Never
          schedulerName: berth
