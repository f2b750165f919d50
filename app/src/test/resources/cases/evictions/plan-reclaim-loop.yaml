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
  resources: {cpu: {quota: 4000, limit: -1, overQuotaWeight: 1}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: b}
spec:
  resources: {cpu: {quota: 4000, limit: -1, overQuotaWeight: 1}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: batch, uid: batch}
spec:
  replicas: 2
  selector: {matchLabels: {app: batch}}
  template:
    metadata: {labels: {app: batch, kai.scheduler/queue: a}}
    spec: {priorityClassName: high, containers: [{name: main, image: batch, resources: {requests: {cpu: '4'}}}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: batch-0
  labels: {app: batch, kai.scheduler/queue: a}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: batch, uid: batch, controller: true}]
spec: {nodeName: n1, priorityClassName: high, containers: [{name: main, image: batch, resources: {requests: {cpu: '4'}}}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: batch-1
  labels: {app: batch, kai.scheduler/queue: a}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: batch, uid: batch, controller: true}]
spec: {priorityClassName: high, containers: [{name: main, image: batch, resources: {requests: {cpu: '4'}}}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web, uid: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web, kai.scheduler/queue: b}}
    spec: {priorityClassName: low, containers: [{name: main, image: web, resources: {requests: {cpu: '4'}}}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-0
  labels: {app: web, kai.scheduler/queue: b}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: web, controller: true}]
spec: {nodeName: n2, priorityClassName: low, containers: [{name: main, image: web, resources: {requests: {cpu: '4'}}}]}
