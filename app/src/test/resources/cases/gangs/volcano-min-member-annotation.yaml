---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 32Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: serve, annotations: {scheduling.volcano.sh/group-min-member: '4'}},
  spec: {replicas: 4, selector: {matchLabels: {app: serve}}, template: {metadata: {labels: {app: serve}}, spec: {schedulerName: volcano,
        containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}
