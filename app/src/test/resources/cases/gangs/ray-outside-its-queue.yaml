---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 32Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: 2, limit: 2, overQuotaWeight: 1}}}}
---
{apiVersion: ray.io/v1, kind: RayCluster, metadata: {name: tune, labels: {kai.scheduler/queue: team}}, spec: {headGroupSpec: {
      template: {spec: {containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}}}]}}}, workerGroupSpecs: [
      {groupName: gpu, replicas: 3, minReplicas: 3, maxReplicas: 8, template: {spec: {containers: [{name: main, image: example.com/app,
                resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}]}}
