- {at: 0s, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: base, labels: {kai.scheduler/queue: a}}, spec: {
        replicas: 1, selector: {matchLabels: {app: base}}, template: {metadata: {labels: {app: base}}, spec: {schedulerName: berth,
            priorityClassName: inference, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}]}}}}]}
- {at: 1m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: filler, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: filler},
            annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth, priorityClassName: best-effort,
            containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
            restartPolicy: Never}}}}]}
- {at: 10m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: short10, labels: {kai.scheduler/queue: a}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: short10}, annotations: {berth.io/simulated-run-time: 120s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 20m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: short20, labels: {kai.scheduler/queue: a}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: short20}, annotations: {berth.io/simulated-run-time: 120s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 30m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: short30, labels: {kai.scheduler/queue: a}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: short30}, annotations: {berth.io/simulated-run-time: 120s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 40m, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: owner, labels: {kai.scheduler/queue: b}}, spec: {
        replicas: 1, selector: {matchLabels: {app: owner}}, template: {metadata: {labels: {app: owner}}, spec: {schedulerName: berth,
            priorityClassName: inference, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '1'}}}]}}}}]}
