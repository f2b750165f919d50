- {at: 0s, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: x, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
          completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: x},
              annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
                {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
              restartPolicy: Never}}}}]}
- {at: 10m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: me, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
          completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: me},
              annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth, priorityClassName: urgent, containers: [
                {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
              restartPolicy: Never}}}}]}
