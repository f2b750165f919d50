---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: dc}, spec: {levels: [{nodeLabel: rack}]}}
---
{apiVersion: v1, kind: Node, metadata: {name: a1, labels: {kubernetes.io/hostname: a1, topology.lvm.example.com/node: a1,
      rack: a}}, status: {allocatable: {cpu: '4', memory: 64Gi, pods: '110'}}}
---
{apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: a1}, spec: {drivers: [{name: disk.example.com, nodeID: a1,
        topologyKeys: [topology.lvm.example.com/node]}]}}
---
{apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: cap-a1}, storageClassName: lvm, capacity: 100Gi,
  nodeTopology: {matchLabels: {topology.lvm.example.com/node: a1}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b1, labels: {kubernetes.io/hostname: b1, topology.lvm.example.com/node: b1,
      rack: b}}, status: {allocatable: {cpu: '16', memory: 64Gi, pods: '110'}}}
---
{apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: b1}, spec: {drivers: [{name: disk.example.com, nodeID: b1,
        topologyKeys: [topology.lvm.example.com/node]}]}}
---
{apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: cap-b1}, storageClassName: lvm, capacity: 100Gi,
  nodeTopology: {matchLabels: {topology.lvm.example.com/node: b1}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b2, labels: {kubernetes.io/hostname: b2, topology.lvm.example.com/node: b2,
      rack: b}}, status: {allocatable: {cpu: '16', memory: 64Gi, pods: '110'}}}
---
{apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: b2}, spec: {drivers: [{name: disk.example.com, nodeID: b2,
        topologyKeys: [topology.lvm.example.com/node]}]}}
---
{apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, metadata: {name: cap-b2}, storageClassName: lvm, capacity: 100Gi,
  nodeTopology: {matchLabels: {topology.lvm.example.com/node: b2}}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: lvm}, provisioner: disk.example.com, volumeBindingMode: WaitForFirstConsumer}
---
{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: disk.example.com}, spec: {storageCapacity: true}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/topology: dc,
      kai.scheduler/topology-required-placement: rack, kai.scheduler/batch-min-member: '2'}}, spec: {replicas: 2, selector: {
      matchLabels: {app: db}}, serviceName: db, podManagementPolicy: Parallel, template: {metadata: {labels: {app: db}},
      spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                cpu: '1'}}}]}}, volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], storageClassName: lvm,
          resources: {requests: {storage: 60Gi}}}}]}}
