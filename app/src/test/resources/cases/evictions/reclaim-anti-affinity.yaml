apiVersion: v1
kind: Node
metadata: {name: g1}
status: {allocatable: {cpu: '32', memory: 16Gi, pods: '110', nvidia.com/gpu: '8'}}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: guests}
spec:
  resources:
    gpu: {quota: 0, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: owners}
spec:
  resources:
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: fill, uid: fill}
spec:
  replicas: 6
  selector: {matchLabels: {app: fill}}
  template:
    metadata: {labels: {app: fill, kai.scheduler/queue: guests}}
    spec:
      schedulerName: kai-scheduler
      containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: fill-1
  labels: {kai.scheduler/queue: guests, app: fill}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: fill, uid: fill, controller: true}]
spec:
  nodeName: g1
  schedulerName: kai-scheduler
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: fill-2
  labels: {kai.scheduler/queue: guests, app: fill}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: fill, uid: fill, controller: true}]
spec:
  nodeName: g1
  schedulerName: kai-scheduler
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: fill-3
  labels: {kai.scheduler/queue: guests, app: fill}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: fill, uid: fill, controller: true}]
spec:
  nodeName: g1
  schedulerName: kai-scheduler
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: fill-4
  labels: {kai.scheduler/queue: guests, app: fill}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: fill, uid: fill, controller: true}]
spec:
  nodeName: g1
  schedulerName: kai-scheduler
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: fill-5
  labels: {kai.scheduler/queue: guests, app: fill}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: fill, uid: fill, controller: true}]
spec:
  nodeName: g1
  schedulerName: kai-scheduler
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: fill-6
  labels: {kai.scheduler/queue: guests, app: fill}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: fill, uid: fill, controller: true}]
spec:
  nodeName: g1
  schedulerName: kai-scheduler
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: solo, labels: {kai.scheduler/queue: owners}}
spec:
  schedulerName: kai-scheduler
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - {labelSelector: {matchLabels: {app: fill}}, topologyKey: kubernetes.io/hostname}
  containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '4'}}}]
