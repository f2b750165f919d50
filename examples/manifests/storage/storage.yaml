# A database with a zonal disk for each replica, on three nodes in two zones. Each node attaches at most two disks.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Node, metadata: {name: a1, labels: {topology.kubernetes.io/zone: a}}, status: {allocatable: {cpu: 8, memory: 32Gi}}}
- {apiVersion: v1, kind: Node, metadata: {name: a2, labels: {topology.kubernetes.io/zone: a}}, status: {allocatable: {cpu: 8, memory: 32Gi}}}
- {apiVersion: v1, kind: Node, metadata: {name: b1, labels: {topology.kubernetes.io/zone: b}}, status: {allocatable: {cpu: 8, memory: 32Gi}}}
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata: {name: a1}
  spec: {drivers: [{name: disk.example.com, nodeID: a1, topologyKeys: [topology.kubernetes.io/zone], allocatable: {count: 2}}]}
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata: {name: a2}
  spec: {drivers: [{name: disk.example.com, nodeID: a2, topologyKeys: [topology.kubernetes.io/zone], allocatable: {count: 2}}]}
- apiVersion: storage.k8s.io/v1
  kind: CSINode
  metadata: {name: b1}
  spec: {drivers: [{name: disk.example.com, nodeID: b1, topologyKeys: [topology.kubernetes.io/zone], allocatable: {count: 2}}]}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: zonal
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: disk.example.com
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 3
  serviceName: db
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
      - {name: db, image: registry.example/db:1, resources: {requests: {cpu: 1, memory: 2Gi}}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Gi}}}
