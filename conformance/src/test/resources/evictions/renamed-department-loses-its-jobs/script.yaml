- {at: 18h, create: {apiVersion: batch/v1, kind: Job, metadata: {name: thesis, labels: {kai.scheduler/queue: students}}, spec: {
        completionMode: Indexed, parallelism: 1, completions: 1, backoffLimitPerIndex: 20, template: {spec: {schedulerName: berth,
            restartPolicy: Never, containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}}
- {at: 19h, create: {apiVersion: batch/v1, kind: Job, metadata: {name: index, labels: {kai.scheduler/queue: search}}, spec: {
        completionMode: Indexed, parallelism: 1, completions: 1, backoffLimitPerIndex: 20, template: {spec: {schedulerName: berth,
            restartPolicy: Never, containers: [{name: main, image: work, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}}
- {at: 20h2m7s, patch: queues.scheduling.run.ai/vision, with: {spec: {parentQueue: research}}}
- {at: 20h2m7s100ms, create: {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: research}, spec: {resources: {
          cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: 16, limit: -1, overQuotaWeight: 1}}}}}
- {at: 20h2m7s200ms, delete: queues.scheduling.run.ai/science}
