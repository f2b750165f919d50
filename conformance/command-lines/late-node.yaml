# If n1 starts late, the pending pod takes n2, which is the only node for the pod of the leaving node.
apiVersion: v1
kind: Node
metadata: {name: n1, creationTimestamp: '2025-12-31T23:59:40Z'}
spec: {taints: [{key: node.kubernetes.io/not-ready, effect: NoSchedule}]}
status: {allocatable: {cpu: 4, pods: 20}}
---
apiVersion: v1
kind: Node
metadata: {name: n2}
status: {allocatable: {cpu: 5, pods: 20}}
---
apiVersion: v1
kind: Node
metadata: {name: n3}
spec: {taints: [{key: ToBeDeletedByClusterAutoscaler, effect: NoSchedule}]}
status: {allocatable: {cpu: 5, pods: 20}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: old}
spec:
  replicas: 0
  selector: {matchLabels: {app: old}}
  template: {metadata: {labels: {app: old}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 5}}}]}}
---
apiVersion: v1
kind: Pod
metadata:
  name: old-0
  labels: {app: old}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: old, uid: old, controller: true}]
  deletionTimestamp: '2026-01-01T00:00:25Z'
  deletionGracePeriodSeconds: 30
spec: {nodeName: n2, containers: [{name: c, image: x, resources: {requests: {cpu: 5}}}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: large}
spec:
  replicas: 1
  selector: {matchLabels: {app: large}}
  template: {metadata: {labels: {app: large}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 5}}}]}}
---
apiVersion: v1
kind: Pod
metadata:
  name: large-0
  labels: {app: large}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: large, uid: large, controller: true}]
spec: {nodeName: n3, containers: [{name: c, image: x, resources: {requests: {cpu: 5}}}]}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 4}}}]}}
---
apiVersion: v1
kind: Pod
metadata:
  name: web-0
  labels: {app: web}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: web, controller: true}]
spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 4}}}]}
