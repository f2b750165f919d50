- {at: 1m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: bigh, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {spec: {containers: [{name: main,
                image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never,
            schedulerName: berth}, metadata: {annotations: {berth.io/simulated-run-time: 1h}}}}}]}
- {at: 10m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: odd, labels: {kai.scheduler/queue: b}}, spec: {completionMode: Indexed,
        completions: 30, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {spec: {containers: [{name: main,
                image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '4'}}}], restartPolicy: Never,
            schedulerName: berth}, metadata: {annotations: {berth.io/simulated-run-time: 20m}}}}}]}
- {at: 11m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: bigt, labels: {kai.scheduler/queue: b}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {spec: {containers: [{name: main,
                image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never,
            schedulerName: berth}, metadata: {annotations: {berth.io/simulated-run-time: 1h}}}}}]}
