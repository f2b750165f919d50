# Node pools were just introduced. Preemptible servers of the T4 queue, at four times its quota, still fill the H100 node. The
# H100 queue asks for half of its quota.
apiVersion: v1
kind: Node
metadata:
  name: h1
  labels: {kai.scheduler/node-pool: h100}
status:
  allocatable: {cpu: '64', memory: 512Gi, pods: '110', nvidia.com/gpu: '8'}
---
apiVersion: v1
kind: Node
metadata:
  name: t1
  labels: {kai.scheduler/node-pool: t4}
status:
  allocatable: {cpu: '64', memory: 512Gi, pods: '110', nvidia.com/gpu: '8'}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata:
  name: research
  labels: {kai.scheduler/node-pool: h100}
spec:
  resources:
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata:
  name: serving
  labels: {kai.scheduler/node-pool: t4}
spec:
  resources:
    gpu: {quota: 2, limit: -1, overQuotaWeight: 1}
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: old
  labels: {kai.scheduler/queue: serving}
  uid: uid-old
spec:
  replicas: 4
  selector:
    matchLabels: {app: old}
  template:
    metadata:
      labels: {app: old}
    spec:
      containers:
      - name: main
        image: example.com/app
        resources:
          requests: {cpu: '1'}
          limits: {nvidia.com/gpu: '2'}
      schedulerName: berth
---
apiVersion: v1
kind: Pod
metadata:
  name: old-0
  labels: {app: old}
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, name: old, uid: uid-old, controller: true}
spec:
  containers:
  - name: main
    image: example.com/app
    resources:
      requests: {cpu: '1'}
      limits: {nvidia.com/gpu: '2'}
  schedulerName: berth
  nodeName: h1
---
apiVersion: v1
kind: Pod
metadata:
  name: old-1
  labels: {app: old}
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, name: old, uid: uid-old, controller: true}
spec:
  containers:
  - name: main
    image: example.com/app
    resources:
      requests: {cpu: '1'}
      limits: {nvidia.com/gpu: '2'}
  schedulerName: berth
  nodeName: h1
---
apiVersion: v1
kind: Pod
metadata:
  name: old-2
  labels: {app: old}
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, name: old, uid: uid-old, controller: true}
spec:
  containers:
  - name: main
    image: example.com/app
    resources:
      requests: {cpu: '1'}
      limits: {nvidia.com/gpu: '2'}
  schedulerName: berth
  nodeName: h1
---
apiVersion: v1
kind: Pod
metadata:
  name: old-3
  labels: {app: old}
  ownerReferences:
  - {apiVersion: apps/v1, kind: ReplicaSet, name: old, uid: uid-old, controller: true}
spec:
  containers:
  - name: main
    image: example.com/app
    resources:
      requests: {cpu: '1'}
      limits: {nvidia.com/gpu: '2'}
  schedulerName: berth
  nodeName: h1
