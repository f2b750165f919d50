- {at: 0s, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: first, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: first},
            annotations: {berth.io/simulated-run-time: 18077s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
            restartPolicy: Never}}}}, {apiVersion: batch/v1, kind: Job, metadata: {name: long1, labels: {kai.scheduler/queue: b}},
      spec: {completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: long1}, annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}, {apiVersion: batch/v1, kind: Job, metadata: {
        name: long2, labels: {kai.scheduler/queue: b}}, spec: {completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20,
        maxFailedIndexes: 0, template: {metadata: {labels: {app: long2}, annotations: {berth.io/simulated-run-time: 36000s}},
          spec: {schedulerName: berth, priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {
                  requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
- {at: 1h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: second, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: second},
            annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
            restartPolicy: Never}}}}]}
- {at: 2h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: extra, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: extra},
            annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth, priorityClassName: best-effort,
            containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '4'}}}],
            restartPolicy: Never}}}}]}
- {at: 3h, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: huge0, labels: {kai.scheduler/queue: a}, annotations: {
          kai.scheduler/batch-min-member: '4'}}, spec: {completionMode: Indexed, completions: 4, parallelism: 4, backoffLimitPerIndex: 20,
        maxFailedIndexes: 0, template: {metadata: {labels: {app: huge0}, annotations: {berth.io/simulated-run-time: 36000s}},
          spec: {schedulerName: berth, priorityClassName: urgent, containers: [{name: main, image: 'example.com/app:1', resources: {
                  requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}, {apiVersion: batch/v1,
      kind: Job, metadata: {name: huge1, labels: {kai.scheduler/queue: a}, annotations: {kai.scheduler/batch-min-member: '4'}},
      spec: {completionMode: Indexed, completions: 4, parallelism: 4, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: huge1}, annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth,
            priorityClassName: urgent, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never}}}}]}
