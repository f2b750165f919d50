---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {kubernetes.io/hostname: g2}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/batch-min-member: '4'},
    uid: uid-train}, spec: {completionMode: Indexed, parallelism: 4, completions: 4, template: {metadata: {labels: {app: train}},
      spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-0, labels: {app: train}, ownerReferences: [{apiVersion: batch/v1, kind: Job,
        name: train, uid: uid-train, controller: true}], annotations: {batch.kubernetes.io/job-completion-index: '0'}},
  spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
          limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never, nodeName: g1}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-1, labels: {app: train}, ownerReferences: [{apiVersion: batch/v1, kind: Job,
        name: train, uid: uid-train, controller: true}], annotations: {batch.kubernetes.io/job-completion-index: '1'}},
  spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
          limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never, nodeName: g1}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-2, labels: {app: train}, ownerReferences: [{apiVersion: batch/v1, kind: Job,
        name: train, uid: uid-train, controller: true}], annotations: {batch.kubernetes.io/job-completion-index: '2'}},
  spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
          limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never, nodeName: g2}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-3, labels: {app: train}, ownerReferences: [{apiVersion: batch/v1, kind: Job,
        name: train, uid: uid-train, controller: true}], annotations: {batch.kubernetes.io/job-completion-index: '3'}},
  spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'},
          limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never, nodeName: g2}}
