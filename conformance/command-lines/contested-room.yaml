# The pod of the leaving node needs all of n1. A small pod fits on n2, but prefers n1 while that is empty.
apiVersion: v1
kind: Node
metadata: {name: n1}
status: {allocatable: {cpu: 4, pods: 20}}
---
apiVersion: v1
kind: Node
metadata: {name: n2}
status: {allocatable: {cpu: 1, pods: 20}}
---
apiVersion: v1
kind: Node
metadata: {name: n3, labels: {topology.kubernetes.io/zone: c}}
status: {allocatable: {cpu: 1, pods: 20}}
---
apiVersion: v1
kind: Node
metadata: {name: n4}
spec: {taints: [{key: ToBeDeletedByClusterAutoscaler, effect: NoSchedule}]}
status: {allocatable: {cpu: 4, pods: 20}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: large}
spec:
  replicas: 1
  selector: {matchLabels: {app: large}}
  template: {metadata: {labels: {app: large}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 4}}}]}}
---
apiVersion: v1
kind: Pod
metadata:
  name: large-0
  labels: {app: large}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: large, uid: large, controller: true}]
spec: {nodeName: n4, containers: [{name: c, image: x, resources: {requests: {cpu: 4}}}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: small}
spec:
  replicas: 1
  selector: {matchLabels: {app: small}}
  template: {metadata: {labels: {app: small}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}
---
apiVersion: v1
kind: Pod
metadata:
  name: small-0
  labels: {app: small}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: small, uid: small, controller: true}]
spec: {nodeName: n3, containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}
