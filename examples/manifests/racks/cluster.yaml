# Two racks of two nodes with two GPUs each. An inference pod on each node leaves no node free.
apiVersion: kai.scheduler/v1alpha1
kind: Topology
metadata: {name: racks}
spec:
  levels: [{nodeLabel: rack}]
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: research}
spec:
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: -1, limit: -1}
---
apiVersion: v1
kind: Node
metadata: {name: a-1, labels: {kubernetes.io/hostname: a-1, rack: a}}
status:
  allocatable: {cpu: "16", memory: 64Gi, pods: "110", nvidia.com/gpu: "2"}
---
apiVersion: v1
kind: Node
metadata: {name: a-2, labels: {kubernetes.io/hostname: a-2, rack: a}}
status:
  allocatable: {cpu: "16", memory: 64Gi, pods: "110", nvidia.com/gpu: "2"}
---
apiVersion: v1
kind: Node
metadata: {name: b-1, labels: {kubernetes.io/hostname: b-1, rack: b}}
status:
  allocatable: {cpu: "16", memory: 64Gi, pods: "110", nvidia.com/gpu: "2"}
---
apiVersion: v1
kind: Node
metadata: {name: b-2, labels: {kubernetes.io/hostname: b-2, rack: b}}
status:
  allocatable: {cpu: "16", memory: 64Gi, pods: "110", nvidia.com/gpu: "2"}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: serve, uid: serve, labels: {kai.scheduler/queue: research}}
spec:
  replicas: 4
  selector: {matchLabels: {app: serve}}
  template:
    metadata: {labels: {app: serve}}
    spec:
      schedulerName: kai-scheduler
      containers: [{name: server, image: example.com/serve, resources: {limits: {nvidia.com/gpu: "1"}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: serve-1
  labels: {app: serve}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: serve, uid: serve, controller: true}]
spec:
  schedulerName: kai-scheduler
  nodeName: a-1
  containers: [{name: server, image: example.com/serve, resources: {limits: {nvidia.com/gpu: "1"}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: serve-2
  labels: {app: serve}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: serve, uid: serve, controller: true}]
spec:
  schedulerName: kai-scheduler
  nodeName: a-2
  containers: [{name: server, image: example.com/serve, resources: {limits: {nvidia.com/gpu: "1"}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: serve-3
  labels: {app: serve}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: serve, uid: serve, controller: true}]
spec:
  schedulerName: kai-scheduler
  nodeName: b-1
  containers: [{name: server, image: example.com/serve, resources: {limits: {nvidia.com/gpu: "1"}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: serve-4
  labels: {app: serve}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: serve, uid: serve, controller: true}]
spec:
  schedulerName: kai-scheduler
  nodeName: b-2
  containers: [{name: server, image: example.com/serve, resources: {limits: {nvidia.com/gpu: "1"}}}]
