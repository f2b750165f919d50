- {at: 10m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: first, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {spec: {containers: [{name: main,
                image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never,
            schedulerName: berth}, metadata: {annotations: {berth.io/simulated-run-time: 6h}}}}}]}
- {at: 20m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: second, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {spec: {containers: [{name: main,
                image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}], restartPolicy: Never,
            schedulerName: berth}, metadata: {annotations: {berth.io/simulated-run-time: 6h}}}}}]}
