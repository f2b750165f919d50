# The rollout of me needs one move: of its only ready pod, or of one of the three replicas of other.
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: train}, value: 50}
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 1024Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 1024Gi}}}
---
{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: other, namespace: default, uid: rs-other}, spec: {replicas: 3, selector: {
      matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}, spec: {priorityClassName: train, containers: [
          {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}]}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: other-0, labels: {app: other}, namespace: default, uid: other-0, ownerReferences: [
      {apiVersion: apps/v1, kind: ReplicaSet, name: other, uid: rs-other, controller: true}]}, spec: {priorityClassName: train,
    containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], nodeName: n0, priority: 50,
    schedulerName: default-scheduler, terminationGracePeriodSeconds: 30}, status: {phase: Running, startTime: '2025-12-31T00:00:00Z',
    conditions: [{type: Ready, status: 'True'}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: other-1, labels: {app: other}, namespace: default, uid: other-1, ownerReferences: [
      {apiVersion: apps/v1, kind: ReplicaSet, name: other, uid: rs-other, controller: true}]}, spec: {priorityClassName: train,
    containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], nodeName: n0, priority: 50,
    schedulerName: default-scheduler, terminationGracePeriodSeconds: 30}, status: {phase: Running, startTime: '2025-12-31T00:00:00Z',
    conditions: [{type: Ready, status: 'True'}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: other-2, labels: {app: other}, namespace: default, uid: other-2, ownerReferences: [
      {apiVersion: apps/v1, kind: ReplicaSet, name: other, uid: rs-other, controller: true}]}, spec: {priorityClassName: train,
    containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], nodeName: n0, priority: 50,
    schedulerName: default-scheduler, terminationGracePeriodSeconds: 30}, status: {phase: Running, startTime: '2025-12-31T00:00:00Z',
    conditions: [{type: Ready, status: 'True'}]}}
