# The ephemeral volumes of two equal workers are bound on two nodes. Their launcher fits the third.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: '5', memory: 64Gi}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: local}, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: Immediate}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk-0}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
    storageClassName: local, local: {path: /data}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname,
                operator: In, values: [n0, none]}]}]}}}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk-1}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
    storageClassName: local, local: {path: /data}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname,
                operator: In, values: [n1, none]}]}]}}}}
