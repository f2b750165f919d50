# An urgent pod has an anti-affinity, by zone, to the replica of a Deployment of its own queue.
---
{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {kubernetes.io/hostname: n1, topology.kubernetes.io/zone: a}}, status: {
    allocatable: {cpu: '32', memory: 128Gi, pods: '110', nvidia.com/gpu: '4'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n2, labels: {kubernetes.io/hostname: n2, topology.kubernetes.io/zone: a}}, status: {
    allocatable: {cpu: '32', memory: 128Gi, pods: '110', nvidia.com/gpu: '4'}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {gpu: {quota: 8, limit: -1, overQuotaWeight: 1},
      cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: low}, value: 10}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: urgent}, value: 90}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: noisy, labels: {kai.scheduler/queue: team}}, spec: {replicas: 1, selector: {
      matchLabels: {app: noisy}}, template: {metadata: {labels: {app: noisy, kai.scheduler/queue: team}}, spec: {schedulerName: berth,
        priorityClassName: low, containers: [{name: main, image: noisy, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}
