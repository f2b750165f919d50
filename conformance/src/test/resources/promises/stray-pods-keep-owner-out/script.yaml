- {at: 10m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: train, labels: {kai.scheduler/queue: research}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          spec: {containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '4'}}}],
            restartPolicy: Never, schedulerName: berth}}}}]}
