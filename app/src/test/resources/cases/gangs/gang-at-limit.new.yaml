---
{apiVersion: batch/v1, kind: Job, metadata: {name: urgent, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/batch-min-member: '2'}},
  spec: {completionMode: Indexed, parallelism: 2, completions: 2, template: {metadata: {labels: {app: urgent}}, spec: {
        schedulerName: kai-scheduler, priorityClassName: high, containers: [{name: main, image: 'example.com/app:1', resources: {
              requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never}}}}
