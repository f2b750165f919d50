- {at: 1h, create: {apiVersion: batch/v1, kind: Job, metadata: {name: owner, labels: {kai.scheduler/queue: b}}, spec: {parallelism: 1,
      completions: 1, backoffLimit: 100, template: {spec: {schedulerName: berth, priorityClassName: train, restartPolicy: Never,
          containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}}
