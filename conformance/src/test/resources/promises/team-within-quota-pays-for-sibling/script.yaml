- {at: 1h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: modest, labels: {kai.scheduler/queue: modest}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          spec: {containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '4'}}}],
            restartPolicy: Never, schedulerName: berth}, metadata: {annotations: {berth.io/simulated-run-time: 10h}}}}}]}
- {at: 5h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: owner, labels: {kai.scheduler/queue: owner}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          spec: {containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '4'}}}],
            restartPolicy: Never, schedulerName: berth}, metadata: {annotations: {berth.io/simulated-run-time: 10h}}}}}]}
