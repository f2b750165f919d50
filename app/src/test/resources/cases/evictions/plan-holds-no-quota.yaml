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
apiVersion: v1
kind: Node
metadata: {name: n3, labels: {kubernetes.io/hostname: n3}}
status: {allocatable: {cpu: '1', memory: 64Gi, pods: '110'}}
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
  resources:
    cpu: {quota: 4000, limit: 4000, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: -1, limit: -1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web, uid: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web, kai.scheduler/queue: b}}
    spec: {containers: [{name: main, image: web, resources: {requests: {cpu: '2'}}}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-0
  labels: {app: web, kai.scheduler/queue: b}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: web, controller: true}]
spec: {nodeName: n1, containers: [{name: main, image: web, resources: {requests: {cpu: '2'}}}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-1
  labels: {app: web, kai.scheduler/queue: b}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: web, controller: true}]
spec: {nodeName: n2, containers: [{name: main, image: web, resources: {requests: {cpu: '2'}}}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: other, uid: other}
spec:
  replicas: 1
  selector: {matchLabels: {app: other}}
  template:
    metadata: {labels: {app: other, kai.scheduler/queue: b}}
    spec: {containers: [{name: main, image: other, resources: {requests: {cpu: '1'}}}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: other-0
  labels: {app: other, kai.scheduler/queue: b}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: other, uid: other, controller: true}]
spec: {containers: [{name: main, image: other, resources: {requests: {cpu: '1'}}}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: job, uid: job}
spec:
  replicas: 1
  selector: {matchLabels: {app: job}}
  template:
    metadata: {labels: {app: job, kai.scheduler/queue: a}}
    spec: {containers: [{name: main, image: job, resources: {requests: {cpu: '4'}}}]}
---
apiVersion: v1
kind: Pod
metadata:
  name: job-0
  labels: {app: job, kai.scheduler/queue: a}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: job, uid: job, controller: true}]
spec: {containers: [{name: main, image: job, resources: {requests: {cpu: '4'}}}]}
