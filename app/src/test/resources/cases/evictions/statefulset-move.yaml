apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: low}
value: 10
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: mid}, value: 50}
---
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {kubernetes.io/hostname: n1}}
status:
  capacity: {cpu: '4', memory: 64Gi, pods: '110'}
  allocatable: {cpu: '4', memory: 64Gi, pods: '110'}
  conditions: [{type: Ready, status: 'True'}]
---
apiVersion: v1
kind: Node
metadata: {name: n2, labels: {kubernetes.io/hostname: n2}}
status:
  capacity: {cpu: '4', memory: 64Gi, pods: '110'}
  allocatable: {cpu: '4', memory: 64Gi, pods: '110'}
  conditions: [{type: Ready, status: 'True'}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, uid: db}
spec:
  replicas: 2
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      schedulerName: berth
      containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '2'}}}]
      priorityClassName: low
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: big}
spec:
  replicas: 1
  selector: {matchLabels: {app: big}}
  template:
    metadata: {labels: {app: big}}
    spec:
      schedulerName: berth
      containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '4'}}}]
      priorityClassName: low
---
apiVersion: v1
kind: Pod
metadata:
  labels: {app: db}
  name: db-0
  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: db, controller: true}]
  annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: 'false'}
spec:
  schedulerName: berth
  containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '2'}}}]
  priorityClassName: low
  nodeName: n1
status: {phase: Running, conditions: [{type: Ready, status: 'False'}]}
---
apiVersion: v1
kind: Pod
metadata:
  labels: {app: db}
  name: db-1
  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, uid: db, controller: true}]
spec:
  schedulerName: berth
  containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '2'}}}]
  priorityClassName: low
  nodeName: n2
status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}
