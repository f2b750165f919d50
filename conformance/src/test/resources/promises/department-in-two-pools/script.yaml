- {at: 0s, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: own, labels: {kai.scheduler/queue: llm}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: own},
            annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
            restartPolicy: Never}}}}, {apiVersion: batch/v1, kind: Job, metadata: {name: small, labels: {kai.scheduler/queue: lab}},
      spec: {completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: small}, annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 1m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: borrowed, labels: {kai.scheduler/queue: llm}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: borrowed}, annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth,
            priorityClassName: best-effort, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                    cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 30m, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: owner, labels: {kai.scheduler/queue: search}},
      spec: {replicas: 1, selector: {matchLabels: {app: owner}}, template: {metadata: {labels: {app: owner}}, spec: {schedulerName: berth,
            priorityClassName: inference, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '1'}}}]}}}}]}
