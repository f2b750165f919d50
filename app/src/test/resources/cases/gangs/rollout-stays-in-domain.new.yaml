---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: llm, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/topology: dc,
      kai.scheduler/topology-required-placement: rack, kai.scheduler/batch-min-member: '2'}}, spec: {replicas: 2, selector: {
      matchLabels: {app: llm}}, strategy: {rollingUpdate: {maxSurge: 100%, maxUnavailable: 0}}, template: {metadata: {labels: {
          app: llm}}, spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:2', resources: {
              requests: {cpu: '1'}, limits: {nvidia.com/gpu: '2'}}}]}}}}
