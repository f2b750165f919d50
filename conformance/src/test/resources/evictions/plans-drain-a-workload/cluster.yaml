# A LimitRange refuses all new pods of the ReplicaSet web. Large pods arrive, for each of which a plan could move a replica.
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: train}, value: 50}
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 1024Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 1024Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: '8', memory: 1024Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n3}, status: {allocatable: {cpu: '8', memory: 1024Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n4}, status: {allocatable: {cpu: '8', memory: 1024Gi}}}
---
{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web, namespace: shop, uid: rs-web}, spec: {replicas: 5, selector: {
      matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {priorityClassName: train, containers: [
          {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}]}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-0, labels: {app: web}, namespace: shop, uid: web-0, ownerReferences: [{apiVersion: apps/v1,
        kind: ReplicaSet, name: web, uid: rs-web, controller: true}]}, spec: {priorityClassName: train, containers: [{name: main,
        image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}], nodeName: n0, priority: 50, schedulerName: default-scheduler,
    terminationGracePeriodSeconds: 30}, status: {phase: Running, startTime: '2025-12-31T00:00:00Z', conditions: [{type: Ready,
        status: 'True'}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-1, labels: {app: web}, namespace: shop, uid: web-1, ownerReferences: [{apiVersion: apps/v1,
        kind: ReplicaSet, name: web, uid: rs-web, controller: true}]}, spec: {priorityClassName: train, containers: [{name: main,
        image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}], nodeName: n1, priority: 50, schedulerName: default-scheduler,
    terminationGracePeriodSeconds: 30}, status: {phase: Running, startTime: '2025-12-31T00:00:00Z', conditions: [{type: Ready,
        status: 'True'}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-2, labels: {app: web}, namespace: shop, uid: web-2, ownerReferences: [{apiVersion: apps/v1,
        kind: ReplicaSet, name: web, uid: rs-web, controller: true}]}, spec: {priorityClassName: train, containers: [{name: main,
        image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}], nodeName: n2, priority: 50, schedulerName: default-scheduler,
    terminationGracePeriodSeconds: 30}, status: {phase: Running, startTime: '2025-12-31T00:00:00Z', conditions: [{type: Ready,
        status: 'True'}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-3, labels: {app: web}, namespace: shop, uid: web-3, ownerReferences: [{apiVersion: apps/v1,
        kind: ReplicaSet, name: web, uid: rs-web, controller: true}]}, spec: {priorityClassName: train, containers: [{name: main,
        image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}], nodeName: n3, priority: 50, schedulerName: default-scheduler,
    terminationGracePeriodSeconds: 30}, status: {phase: Running, startTime: '2025-12-31T00:00:00Z', conditions: [{type: Ready,
        status: 'True'}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: web-4, labels: {app: web}, namespace: shop, uid: web-4, ownerReferences: [{apiVersion: apps/v1,
        kind: ReplicaSet, name: web, uid: rs-web, controller: true}]}, spec: {priorityClassName: train, containers: [{name: main,
        image: 'example.com/app:1', resources: {requests: {cpu: '3'}}}], nodeName: n4, priority: 50, schedulerName: default-scheduler,
    terminationGracePeriodSeconds: 30}, status: {phase: Running, startTime: '2025-12-31T00:00:00Z', conditions: [{type: Ready,
        status: 'True'}]}}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: range, namespace: shop}, spec: {limits: [{type: Pod, min: {memory: 1Gi}}]}}
