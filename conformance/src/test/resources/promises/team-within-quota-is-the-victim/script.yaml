- {at: 0s, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: own, labels: {kai.scheduler/queue: vision}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: own}, annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 10m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: borrowed, labels: {kai.scheduler/queue: vision}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: borrowed}, annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 1h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: innocent, labels: {kai.scheduler/queue: llm}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: innocent}, annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 5h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: owner, labels: {kai.scheduler/queue: search}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: owner}, annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
