---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a1, labels: {kubernetes.io/hostname: a1, topology.kubernetes.io/zone: a}},
  status: {allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: a1}, spec: {drivers: [{name: disk.example.com, nodeID: a1,
        topologyKeys: [topology.kubernetes.io/zone]}]}}
---
{apiVersion: v1, kind: Node, metadata: {name: a2, labels: {kubernetes.io/hostname: a2, topology.kubernetes.io/zone: a}},
  status: {allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: storage.k8s.io/v1, kind: CSINode, metadata: {name: a2}, spec: {drivers: [{name: disk.example.com, nodeID: a2,
        topologyKeys: [topology.kubernetes.io/zone]}]}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: files}, provisioner: disk.example.com, volumeBindingMode: WaitForFirstConsumer}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: checkpoints}, spec: {accessModes: [ReadWriteMany], storageClassName: files,
    resources: {requests: {storage: 10Gi}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/batch-min-member: '2'}},
  spec: {completionMode: Indexed, parallelism: 2, completions: 2, template: {metadata: {labels: {app: train}}, spec: {schedulerName: kai-scheduler,
        volumes: [{name: checkpoints, persistentVolumeClaim: {claimName: checkpoints}}], containers: [{name: main, image: 'example.com/app:1',
            resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '2'}}}], restartPolicy: Never}}}}
