apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: low}
value: 10
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}
---
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {kubernetes.io/hostname: n1}}
status: {allocatable: {cpu: '4', memory: 64Gi, pods: '110'}}
---
apiVersion: v1
kind: Node
metadata: {name: n2, labels: {kubernetes.io/hostname: n2}}
status: {allocatable: {cpu: '4', memory: 64Gi, pods: '110'}}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: a}
spec:
  resources:
    cpu: {quota: 4000, limit: 7000, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: -1, limit: -1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: cache1, uid: cache1}
spec:
  replicas: 1
  selector: {matchLabels: {app: cache1}}
  template:
    metadata: {labels: {app: cache1, kai.scheduler/queue: a}}
    spec:
      priorityClassName: low
      nodeSelector: {kubernetes.io/hostname: n1}
      containers: [{name: main, image: cache1, resources: {requests: {cpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: cache1-0
  labels: {app: cache1, kai.scheduler/queue: a}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: cache1, uid: cache1, controller: true}]
spec:
  nodeName: n1
  priorityClassName: low
  nodeSelector: {kubernetes.io/hostname: n1}
  containers: [{name: main, image: cache1, resources: {requests: {cpu: '1'}}}]
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: cache2, uid: cache2}
spec:
  replicas: 1
  selector: {matchLabels: {app: cache2}}
  template:
    metadata: {labels: {app: cache2, kai.scheduler/queue: a}}
    spec:
      priorityClassName: low
      nodeSelector: {kubernetes.io/hostname: n2}
      containers: [{name: main, image: cache2, resources: {requests: {cpu: '1'}}}]
---
apiVersion: v1
kind: Pod
metadata:
  name: cache2-0
  labels: {app: cache2, kai.scheduler/queue: a}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: cache2, uid: cache2, controller: true}]
spec:
  nodeName: n2
  priorityClassName: low
  nodeSelector: {kubernetes.io/hostname: n2}
  containers: [{name: main, image: cache2, resources: {requests: {cpu: '1'}}}]
