- {at: 10m, create: {apiVersion: batch/v1, kind: Job, metadata: {name: rigid, labels: {kai.scheduler/queue: a}, annotations: {
        kai.scheduler/batch-min-member: '13'}}, spec: {parallelism: 13, completions: 13, backoffLimit: 100, template: {spec: {
          schedulerName: berth, priorityClassName: train, restartPolicy: Never, containers: [{name: main, image: work, resources: {
                limits: {nvidia.com/gpu: 2}}}]}}}}}
- {at: 10h, create: {apiVersion: batch/v1, kind: Job, metadata: {name: owner, labels: {kai.scheduler/queue: b}}, spec: {parallelism: 1,
      completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never,
          containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 2}}}]}}}}}
