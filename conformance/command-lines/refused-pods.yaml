# A webhook refuses the pods of a ReplicaSet, so they take no room.
apiVersion: v1
kind: Node
metadata: {name: n1}
status: {allocatable: {cpu: 4, pods: 20}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web}
spec:
  replicas: 0
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 4}}}]}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: denied, uid: denied}
spec:
  replicas: 1
  selector: {matchLabels: {app: denied}}
  template: {metadata: {labels: {app: denied}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 4}}}]}}
status: {replicas: 0, conditions: [{type: ReplicaFailure, status: 'True', reason: FailedCreate, message: denied by a webhook}]}
