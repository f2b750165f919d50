---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {kubernetes.io/hostname: g2}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: serve}, spec: {queue: team, minSubGroup: 2, subGroups: [
      {name: large, minMember: 3}, {name: small-1, minMember: 2}, {name: small-2, minMember: 2}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: large}, spec: {replicas: 3, selector: {matchLabels: {app: large}},
    template: {metadata: {labels: {app: large, kai.scheduler/subgroup-name: large}, annotations: {pod-group-name: serve}},
      spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: small-1}, spec: {replicas: 2, selector: {matchLabels: {app: small-1}},
    template: {metadata: {labels: {app: small-1, kai.scheduler/subgroup-name: small-1}, annotations: {pod-group-name: serve}},
      spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: small-2}, spec: {replicas: 2, selector: {matchLabels: {app: small-2}},
    template: {metadata: {labels: {app: small-2, kai.scheduler/subgroup-name: small-2}, annotations: {pod-group-name: serve}},
      spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}
