---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '3', memory: 64Gi, pods: '110'}}}
---
{apiVersion: ray.io/v1, kind: RayCluster, metadata: {name: tune}, spec: {headGroupSpec: {template: {spec: {schedulerName: kai-scheduler,
          containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}}}]}}}, workerGroupSpecs: [
      {groupName: cpu, replicas: 4, minReplicas: 0, template: {spec: {schedulerName: kai-scheduler, containers: [{name: main,
                image: example.com/app, resources: {requests: {cpu: '1'}}}]}}}]}}
