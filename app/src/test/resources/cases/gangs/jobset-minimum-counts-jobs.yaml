---
{apiVersion: v1, kind: Node, metadata: {name: gpu-1, labels: {kubernetes.io/hostname: gpu-1}}, status: {allocatable: {cpu: '64',
      memory: 512Gi, pods: '110', nvidia.com/gpu: '3'}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {gpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      cpu: {quota: -1, limit: -1, overQuotaWeight: 1}, memory: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: plain, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/batch-min-member: '2'}},
  spec: {completionMode: Indexed, parallelism: 2, completions: 2, backoffLimit: 100, template: {metadata: {labels: {kai.scheduler/queue: team}},
      spec: {schedulerName: berth, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1',
                memory: 1Gi}}}], restartPolicy: Never}}}}
---
{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {name: train, uid: uid-jobset-train, labels: {kai.scheduler/queue: team},
    annotations: {kai.scheduler/batch-min-member: '2'}}, spec: {replicatedJobs: [{name: a, replicas: 1, template: {spec: {
            parallelism: 4, completions: 4, template: {spec: {schedulerName: berth, containers: [{name: main, image: 'example.com/app:1',
                    resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never}}}}},
      {name: b, replicas: 1, template: {spec: {parallelism: 4, completions: 4, template: {spec: {schedulerName: berth, containers: [
                  {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
                restartPolicy: Never}}}}}]}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train-a-0, uid: uid-job-train-a-0, labels: {jobset.sigs.k8s.io/jobset-name: train,
      jobset.sigs.k8s.io/replicatedjob-name: a, jobset.sigs.k8s.io/job-index: '0'}, ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2,
        kind: JobSet, name: train, uid: uid-jobset-train, controller: true}]}, spec: {parallelism: 4, completions: 4, selector: {
      matchLabels: {batch.kubernetes.io/controller-uid: uid-job-train-a-0}}, template: {metadata: {labels: {jobset.sigs.k8s.io/jobset-name: train,
          jobset.sigs.k8s.io/replicatedjob-name: a, jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-a-0}},
      spec: {schedulerName: berth, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1',
                memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-a-0-0, labels: {jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: a,
      jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-a-0}, ownerReferences: [{apiVersion: batch/v1,
        kind: Job, name: train-a-0, uid: uid-job-train-a-0, controller: true}]}, spec: {schedulerName: berth, containers: [
      {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
    restartPolicy: Never}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-a-0-1, labels: {jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: a,
      jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-a-0}, ownerReferences: [{apiVersion: batch/v1,
        kind: Job, name: train-a-0, uid: uid-job-train-a-0, controller: true}]}, spec: {schedulerName: berth, containers: [
      {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
    restartPolicy: Never}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-a-0-2, labels: {jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: a,
      jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-a-0}, ownerReferences: [{apiVersion: batch/v1,
        kind: Job, name: train-a-0, uid: uid-job-train-a-0, controller: true}]}, spec: {schedulerName: berth, containers: [
      {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
    restartPolicy: Never}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-a-0-3, labels: {jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: a,
      jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-a-0}, ownerReferences: [{apiVersion: batch/v1,
        kind: Job, name: train-a-0, uid: uid-job-train-a-0, controller: true}]}, spec: {schedulerName: berth, containers: [
      {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
    restartPolicy: Never}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train-b-0, uid: uid-job-train-b-0, labels: {jobset.sigs.k8s.io/jobset-name: train,
      jobset.sigs.k8s.io/replicatedjob-name: b, jobset.sigs.k8s.io/job-index: '0'}, ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2,
        kind: JobSet, name: train, uid: uid-jobset-train, controller: true}]}, spec: {parallelism: 4, completions: 4, selector: {
      matchLabels: {batch.kubernetes.io/controller-uid: uid-job-train-b-0}}, template: {metadata: {labels: {jobset.sigs.k8s.io/jobset-name: train,
          jobset.sigs.k8s.io/replicatedjob-name: b, jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-b-0}},
      spec: {schedulerName: berth, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1',
                memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}], restartPolicy: Never}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-b-0-0, labels: {jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: b,
      jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-b-0}, ownerReferences: [{apiVersion: batch/v1,
        kind: Job, name: train-b-0, uid: uid-job-train-b-0, controller: true}]}, spec: {schedulerName: berth, containers: [
      {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
    restartPolicy: Never}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-b-0-1, labels: {jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: b,
      jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-b-0}, ownerReferences: [{apiVersion: batch/v1,
        kind: Job, name: train-b-0, uid: uid-job-train-b-0, controller: true}]}, spec: {schedulerName: berth, containers: [
      {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
    restartPolicy: Never}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-b-0-2, labels: {jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: b,
      jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-b-0}, ownerReferences: [{apiVersion: batch/v1,
        kind: Job, name: train-b-0, uid: uid-job-train-b-0, controller: true}]}, spec: {schedulerName: berth, containers: [
      {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
    restartPolicy: Never}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-b-0-3, labels: {jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: b,
      jobset.sigs.k8s.io/job-index: '0', batch.kubernetes.io/controller-uid: uid-job-train-b-0}, ownerReferences: [{apiVersion: batch/v1,
        kind: Job, name: train-b-0, uid: uid-job-train-b-0, controller: true}]}, spec: {schedulerName: berth, containers: [
      {name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, limits: {nvidia.com/gpu: '1'}}}],
    restartPolicy: Never}}
