---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: infer, annotations: {scheduling.volcano.sh/group-min-member: '3'}},
  spec: {replicas: 3, selector: {matchLabels: {app: infer}}, template: {metadata: {labels: {app: infer}}, spec: {schedulerName: volcano,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}
