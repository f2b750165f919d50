---
{apiVersion: v1, kind: Node, metadata: {labels: {kubernetes.io/hostname: gpu-1}, name: gpu-1}, status: {allocatable: {cpu: '64',
      memory: 512Gi, nvidia.com/gpu: 6, pods: '110'}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {limit: -1, overQuotaWeight: 1,
        quota: -1}, gpu: {limit: -1, overQuotaWeight: 1, quota: -1}, memory: {limit: -1, overQuotaWeight: 1, quota: -1}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {annotations: {kai.scheduler/batch-min-member: '2'}, labels: {kai.scheduler/queue: team},
    name: plain}, spec: {backoffLimit: 100, completionMode: Indexed, completions: 2, parallelism: 2, template: {metadata: {
        labels: {kai.scheduler/queue: team}}, spec: {containers: [{image: 'example.com/app:1', name: main, resources: {
              requests: {cpu: '1', memory: 1Gi}}}], restartPolicy: Never, schedulerName: berth}}}}
---
{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, metadata: {annotations: {kai.scheduler/batch-min-member: '1'}, labels: {
      kai.scheduler/queue: team}, name: train, uid: uid-jobset-train}, spec: {replicatedJobs: [{name: a, replicas: 1, template: {
          spec: {completions: 4, parallelism: 4, template: {spec: {containers: [{image: 'example.com/app:1', name: main,
                    resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}], restartPolicy: Never,
                schedulerName: berth}}}}}, {name: b, replicas: 1, template: {spec: {completions: 4, parallelism: 4, template: {
              spec: {containers: [{image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {
                        cpu: '1', memory: 1Gi}}}], restartPolicy: Never, schedulerName: berth}}}}}]}}
---
{apiVersion: batch/v1, kind: Job, metadata: {labels: {jobset.sigs.k8s.io/job-index: '0', jobset.sigs.k8s.io/jobset-name: train,
      jobset.sigs.k8s.io/replicatedjob-name: a}, name: train-a-0, ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2,
        controller: true, kind: JobSet, name: train, uid: uid-jobset-train}], uid: uid-job-train-a-0}, spec: {completions: 4,
    parallelism: 4, selector: {matchLabels: {batch.kubernetes.io/controller-uid: uid-job-train-a-0}}, template: {metadata: {
        labels: {batch.kubernetes.io/controller-uid: uid-job-train-a-0, jobset.sigs.k8s.io/job-index: '0', jobset.sigs.k8s.io/jobset-name: train,
          jobset.sigs.k8s.io/replicatedjob-name: a}}, spec: {containers: [{image: 'example.com/app:1', name: main, resources: {
              limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}], restartPolicy: Never, schedulerName: berth}}}}
---
{apiVersion: v1, kind: Pod, metadata: {labels: {batch.kubernetes.io/controller-uid: uid-job-train-a-0, jobset.sigs.k8s.io/job-index: '0',
      jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: a}, name: train-a-0-0, ownerReferences: [
      {apiVersion: batch/v1, controller: true, kind: Job, name: train-a-0, uid: uid-job-train-a-0}]}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}],
    restartPolicy: Never, schedulerName: berth}}
---
{apiVersion: v1, kind: Pod, metadata: {labels: {batch.kubernetes.io/controller-uid: uid-job-train-a-0, jobset.sigs.k8s.io/job-index: '0',
      jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: a}, name: train-a-0-1, ownerReferences: [
      {apiVersion: batch/v1, controller: true, kind: Job, name: train-a-0, uid: uid-job-train-a-0}]}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}],
    restartPolicy: Never, schedulerName: berth}}
---
{apiVersion: v1, kind: Pod, metadata: {labels: {batch.kubernetes.io/controller-uid: uid-job-train-a-0, jobset.sigs.k8s.io/job-index: '0',
      jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: a}, name: train-a-0-2, ownerReferences: [
      {apiVersion: batch/v1, controller: true, kind: Job, name: train-a-0, uid: uid-job-train-a-0}]}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}],
    restartPolicy: Never, schedulerName: berth}}
---
{apiVersion: v1, kind: Pod, metadata: {labels: {batch.kubernetes.io/controller-uid: uid-job-train-a-0, jobset.sigs.k8s.io/job-index: '0',
      jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: a}, name: train-a-0-3, ownerReferences: [
      {apiVersion: batch/v1, controller: true, kind: Job, name: train-a-0, uid: uid-job-train-a-0}]}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}],
    restartPolicy: Never, schedulerName: berth}}
---
{apiVersion: batch/v1, kind: Job, metadata: {labels: {jobset.sigs.k8s.io/job-index: '0', jobset.sigs.k8s.io/jobset-name: train,
      jobset.sigs.k8s.io/replicatedjob-name: b}, name: train-b-0, ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2,
        controller: true, kind: JobSet, name: train, uid: uid-jobset-train}], uid: uid-job-train-b-0}, spec: {completions: 4,
    parallelism: 4, selector: {matchLabels: {batch.kubernetes.io/controller-uid: uid-job-train-b-0}}, template: {metadata: {
        labels: {batch.kubernetes.io/controller-uid: uid-job-train-b-0, jobset.sigs.k8s.io/job-index: '0', jobset.sigs.k8s.io/jobset-name: train,
          jobset.sigs.k8s.io/replicatedjob-name: b}}, spec: {containers: [{image: 'example.com/app:1', name: main, resources: {
              limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}], restartPolicy: Never, schedulerName: berth}}}}
---
{apiVersion: v1, kind: Pod, metadata: {labels: {batch.kubernetes.io/controller-uid: uid-job-train-b-0, jobset.sigs.k8s.io/job-index: '0',
      jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: b}, name: train-b-0-0, ownerReferences: [
      {apiVersion: batch/v1, controller: true, kind: Job, name: train-b-0, uid: uid-job-train-b-0}]}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}],
    restartPolicy: Never, schedulerName: berth}}
---
{apiVersion: v1, kind: Pod, metadata: {labels: {batch.kubernetes.io/controller-uid: uid-job-train-b-0, jobset.sigs.k8s.io/job-index: '0',
      jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: b}, name: train-b-0-1, ownerReferences: [
      {apiVersion: batch/v1, controller: true, kind: Job, name: train-b-0, uid: uid-job-train-b-0}]}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}],
    restartPolicy: Never, schedulerName: berth}}
---
{apiVersion: v1, kind: Pod, metadata: {labels: {batch.kubernetes.io/controller-uid: uid-job-train-b-0, jobset.sigs.k8s.io/job-index: '0',
      jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: b}, name: train-b-0-2, ownerReferences: [
      {apiVersion: batch/v1, controller: true, kind: Job, name: train-b-0, uid: uid-job-train-b-0}]}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}],
    restartPolicy: Never, schedulerName: berth}}
---
{apiVersion: v1, kind: Pod, metadata: {labels: {batch.kubernetes.io/controller-uid: uid-job-train-b-0, jobset.sigs.k8s.io/job-index: '0',
      jobset.sigs.k8s.io/jobset-name: train, jobset.sigs.k8s.io/replicatedjob-name: b}, name: train-b-0-3, ownerReferences: [
      {apiVersion: batch/v1, controller: true, kind: Job, name: train-b-0, uid: uid-job-train-b-0}]}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1', memory: 1Gi}}}],
    restartPolicy: Never, schedulerName: berth}}
