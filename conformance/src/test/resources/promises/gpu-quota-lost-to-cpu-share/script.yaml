- {at: 1h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: owner, labels: {kai.scheduler/queue: large}}, spec: {
        completionMode: Indexed, completions: 3, parallelism: 3, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          spec: {containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '30'}, limits: {nvidia.com/gpu: '4'}}}],
            restartPolicy: Never, schedulerName: berth}, metadata: {annotations: {berth.io/simulated-run-time: 10h}}}}}]}
