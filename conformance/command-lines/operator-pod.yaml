# A terminating pod that its operator may create again.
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
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}}
---
apiVersion: v1
kind: Pod
metadata:
  name: broker-0
  labels: {app: broker}
  ownerReferences: [{apiVersion: example.com/v1, kind: Broker, name: broker, uid: broker, controller: true}]
  deletionTimestamp: '2026-01-01T00:00:25Z'
  deletionGracePeriodSeconds: 30
spec: {nodeName: n1, containers: [{name: c, image: x, resources: {requests: {cpu: 1}}}]}
