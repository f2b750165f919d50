---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 32Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: ray.io/v1, kind: RayCluster, metadata: {name: tune}, spec: {headGroupSpec: {template: {spec: {schedulerName: volcano,
          containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}}}]}}}, workerGroupSpecs: [
      {groupName: gpu, replicas: 4, minReplicas: 1, maxReplicas: 8, template: {spec: {schedulerName: volcano, containers: [
              {name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}]}}
