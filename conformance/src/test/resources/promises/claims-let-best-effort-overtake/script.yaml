- {at: 0s, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: first, labels: {kai.scheduler/queue: a}, annotations: {
          kai.scheduler/batch-min-member: '2'}}, spec: {completionMode: Indexed, completions: 2, parallelism: 2, backoffLimitPerIndex: 20,
        maxFailedIndexes: 0, template: {metadata: {labels: {app: first}, annotations: {berth.io/simulated-run-time: 3677s}},
          spec: {schedulerName: berth, priorityClassName: urgent, containers: [{name: main, image: 'example.com/app:1', resources: {
                  requests: {cpu: '48'}, claims: [{name: gpu}]}}], restartPolicy: Never, resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu-8}]}}}}]}
- {at: 58m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: next, labels: {kai.scheduler/queue: a}, annotations: {
          kai.scheduler/batch-min-member: '2'}}, spec: {completionMode: Indexed, completions: 2, parallelism: 2, backoffLimitPerIndex: 20,
        maxFailedIndexes: 0, template: {metadata: {labels: {app: next}, annotations: {berth.io/simulated-run-time: 36000s}},
          spec: {schedulerName: berth, priorityClassName: urgent, containers: [{name: main, image: 'example.com/app:1', resources: {
                  requests: {cpu: '48'}, claims: [{name: gpu}]}}], restartPolicy: Never, resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu-8}]}}}}]}
- {at: 59m, create: [{apiVersion: batch/v1, kind: Job, metadata: {name: filler, labels: {kai.scheduler/queue: a}}, spec: {completionMode: Indexed,
        completions: 1, parallelism: 1, backoffLimitPerIndex: 20, maxFailedIndexes: 0, template: {metadata: {labels: {app: filler},
            annotations: {berth.io/simulated-run-time: 36000s}}, spec: {schedulerName: berth, priorityClassName: best-effort,
            containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, claims: [{name: gpu}]}}],
            restartPolicy: Never, resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu-1}]}}}}]}
