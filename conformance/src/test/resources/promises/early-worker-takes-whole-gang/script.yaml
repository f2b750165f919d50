- {at: 10m, create: {apiVersion: batch/v1, kind: Job, metadata: {name: late, labels: {kai.scheduler/queue: a}}, spec: {parallelism: 2,
      completions: 2, backoffLimit: 100, template: {metadata: {annotations: {pod-group-name: cluster}, labels: {kai.scheduler/subgroup-name: workers}},
        spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never, containers: [{name: main, image: work,
              resources: {limits: {nvidia.com/gpu: 4}}}]}}}}}
- {at: 1h, create: {apiVersion: batch/v1, kind: Job, metadata: {name: owner, labels: {kai.scheduler/queue: b}}, spec: {parallelism: 1,
      completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never,
          containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}}
