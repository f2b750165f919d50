---
[{at: 1m, finish: pod/monday-*}, {at: 2m, create: {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, labels: {
          kai.scheduler/queue: team}}, spec: {replicas: 2, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {
              app: web}}, spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {
                  requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}}, {at: 3m, create: {apiVersion: batch/v1, kind: Job,
      metadata: {name: tuesday}, spec: {completionMode: Indexed, parallelism: 4, completions: 4, template: {metadata: {
            labels: {app: tuesday}, annotations: {pod-group-name: nightly}}, spec: {schedulerName: kai-scheduler, containers: [
              {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}],
            restartPolicy: Never}}}}}]
