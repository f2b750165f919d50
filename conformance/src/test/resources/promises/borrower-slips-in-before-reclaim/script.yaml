- {at: 20h, create: {apiVersion: batch/v1, kind: Job, metadata: {name: recent, labels: {kai.scheduler/queue: a}}, spec: {parallelism: 1,
      completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never,
          containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 4}}}]}}}}}
- {at: 20h20m, create: {apiVersion: batch/v1, kind: Job, metadata: {name: large, labels: {kai.scheduler/queue: a}}, spec: {
      parallelism: 1, completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train,
          restartPolicy: Never, containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}}
- {at: 20h20m200ms, create: {apiVersion: batch/v1, kind: Job, metadata: {name: owner, labels: {kai.scheduler/queue: b}}, spec: {
      parallelism: 1, completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train,
          restartPolicy: Never, containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}}
- {at: 20h20m400ms, create: {apiVersion: batch/v1, kind: Job, metadata: {name: small, labels: {kai.scheduler/queue: a}}, spec: {
      parallelism: 1, completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train,
          restartPolicy: Never, containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}}
