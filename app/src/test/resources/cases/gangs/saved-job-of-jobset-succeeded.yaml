# Two Jobs of a JobSet ran side by side, and one has succeeded. The other has lost a pod, whose replacement must start.
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team},
 spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 8, pods: 110}}}
---
apiVersion: jobset.x-k8s.io/v1alpha2
kind: JobSet
metadata: {name: run, uid: run, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/batch-min-member: '2'}}
spec:
  replicatedJobs:
    - name: fetch
      template: {spec: {parallelism: 1, completions: 1, template: {spec: &pod {schedulerName: kai-scheduler, restartPolicy: Never,
        containers: [{name: c, image: i}]}}}}
    - name: train
      template: {spec: {parallelism: 2, completions: 2, template: {spec: *pod}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: fetch, uid: fetch,
   labels: {jobset.sigs.k8s.io/jobset-name: run, jobset.sigs.k8s.io/replicatedjob-name: fetch},
   ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, name: run, uid: run, controller: true}]},
 spec: {parallelism: 1, completions: 1,
   template: {spec: {schedulerName: kai-scheduler, restartPolicy: Never, containers: [{name: c, image: i}]}}},
 status: {succeeded: 1, conditions: [{type: Complete, status: 'True'}]}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train, uid: train,
   labels: {jobset.sigs.k8s.io/jobset-name: run, jobset.sigs.k8s.io/replicatedjob-name: train},
   ownerReferences: [{apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, name: run, uid: run, controller: true}]},
 spec: {parallelism: 2, completions: 2,
   template: {spec: {schedulerName: kai-scheduler, restartPolicy: Never, containers: [{name: c, image: i}]}}},
 status: {active: 2, failed: 1}}
---
{apiVersion: v1, kind: Pod, metadata: {name: fetch-0,
   labels: {jobset.sigs.k8s.io/jobset-name: run, jobset.sigs.k8s.io/replicatedjob-name: fetch},
   ownerReferences: [{apiVersion: batch/v1, kind: Job, name: fetch, uid: fetch, controller: true}]},
 spec: {nodeName: n1, schedulerName: kai-scheduler, restartPolicy: Never, containers: [{name: c, image: i}]},
 status: {phase: Succeeded, startTime: '2026-01-01T10:00:00Z',
   containerStatuses: [{name: c, state: {terminated: {exitCode: 0, reason: Completed, finishedAt: '2026-01-01T10:30:00Z'}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-0,
   labels: {jobset.sigs.k8s.io/jobset-name: run, jobset.sigs.k8s.io/replicatedjob-name: train},
   ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train, uid: train, controller: true}]},
 spec: {nodeName: n1, schedulerName: kai-scheduler, restartPolicy: Never, containers: [{name: c, image: i}]},
 status: {phase: Running, startTime: '2026-01-01T10:00:05Z'}}
---
{apiVersion: v1, kind: Pod, metadata: {name: train-1,
   labels: {jobset.sigs.k8s.io/jobset-name: run, jobset.sigs.k8s.io/replicatedjob-name: train},
   ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train, uid: train, controller: true}]},
 spec: {schedulerName: kai-scheduler, restartPolicy: Never, containers: [{name: c, image: i}]}}
