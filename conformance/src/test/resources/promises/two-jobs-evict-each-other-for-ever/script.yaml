- {at: 0s, create: [{apiVersion: apps/v1, kind: Deployment, metadata: {name: serve, labels: {kai.scheduler/queue: c}}, spec: {
        replicas: 2, selector: {matchLabels: {app: serve}}, template: {metadata: {labels: {app: serve}}, spec: {schedulerName: berth,
            priorityClassName: inference, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
                  limits: {nvidia.com/gpu: '2'}}}], affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
                  {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: serve}}}]}}}}}}]}
- {at: 1m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: asmall, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: asmall},
            annotations: {berth.io/simulated-run-time: 108000s}}, spec: {schedulerName: berth, priorityClassName: best-effort,
            containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}],
            restartPolicy: Never}}}}, {apiVersion: batch/v1, kind: Job, metadata: {name: bsmall, labels: {kai.scheduler/queue: b}},
      spec: {completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: bsmall}, annotations: {berth.io/simulated-run-time: 108000s}}, spec: {schedulerName: berth,
            priorityClassName: best-effort, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                    cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 2m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: abig, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: abig},
            annotations: {berth.io/simulated-run-time: 10800s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
            restartPolicy: Never}}}}]}
- {at: 7m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick0, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick0},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 37m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick1, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick1},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 60m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: bbig, labels: {kai.scheduler/queue: b}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: bbig},
            annotations: {berth.io/simulated-run-time: 10800s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
            restartPolicy: Never}}}}]}
- {at: 67m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick2, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick2},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 97m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick3, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick3},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 127m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick4, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick4},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 157m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick5, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick5},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 187m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick6, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick6},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 217m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick7, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick7},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 247m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick8, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick8},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 277m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick9, labels: {kai.scheduler/queue: c}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: tick9},
            annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth, priorityClassName: train, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}]}
- {at: 307m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick10, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick10}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 337m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick11, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick11}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 367m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick12, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick12}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 397m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick13, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick13}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 427m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick14, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick14}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 457m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick15, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick15}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 487m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick16, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick16}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 517m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick17, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick17}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 547m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick18, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick18}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 577m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick19, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick19}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 607m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick20, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick20}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 637m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick21, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick21}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 667m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick22, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick22}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
- {at: 697m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: tick23, labels: {kai.scheduler/queue: c}}, spec: {
        completionMode: Indexed, completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {
          metadata: {labels: {app: tick23}, annotations: {berth.io/simulated-run-time: 60s}}, spec: {schedulerName: berth,
            priorityClassName: train, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}],
            restartPolicy: Never}}}}]}
