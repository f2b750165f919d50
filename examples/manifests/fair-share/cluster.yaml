# Research has borrowed all GPUs, and now the other teams want some. As in a dump, each Job is followed by its pods.
apiVersion: v1
kind: Node
metadata: {name: gpu-1}
status: {allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8, pods: 110}}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-2}
status: {allocatable: {cpu: 64, memory: 512Gi, nvidia.com/gpu: 8, pods: 110}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: llm
  labels: {kai.scheduler/queue: research}
spec:
  parallelism: 1
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 6}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: llm, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: llm, uid: llm, controller: true}],
  labels: {kai.scheduler/queue: research}}
spec:
  schedulerName: kai-scheduler
  nodeName: gpu-1
  containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 6}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep-small
  labels: {kai.scheduler/queue: research}
spec:
  parallelism: 1
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 2}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: sweep-1, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: sweep-small, uid: sweep-small, controller: true}],
  labels: {kai.scheduler/queue: research}}
spec:
  schedulerName: kai-scheduler
  nodeName: gpu-1
  containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 2}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
  labels: {kai.scheduler/queue: research}
spec:
  parallelism: 2
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: sweep-2, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: sweep, uid: sweep, controller: true}],
  labels: {kai.scheduler/queue: research}}
spec:
  schedulerName: kai-scheduler
  nodeName: gpu-2
  containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: sweep-3, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: sweep, uid: sweep, controller: true}],
  labels: {kai.scheduler/queue: research}}
spec:
  schedulerName: kai-scheduler
  nodeName: gpu-2
  containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: detect
  labels: {kai.scheduler/queue: vision}
spec:
  parallelism: 3
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: detect-1, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: detect, uid: detect, controller: true}],
  labels: {kai.scheduler/queue: vision}}
spec:
  schedulerName: kai-scheduler
  containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: detect-2, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: detect, uid: detect, controller: true}],
  labels: {kai.scheduler/queue: vision}}
spec:
  schedulerName: kai-scheduler
  containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: detect-3, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: detect, uid: detect, controller: true}],
  labels: {kai.scheduler/queue: vision}}
spec:
  schedulerName: kai-scheduler
  containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 4}}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: essay
  labels: {kai.scheduler/queue: students}
spec:
  parallelism: 1
  template:
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 2}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: thesis, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: essay, uid: essay, controller: true}],
  labels: {kai.scheduler/queue: students}}
spec:
  schedulerName: kai-scheduler
  containers: [{name: main, image: trainer, resources: {limits: {nvidia.com/gpu: 2}}}]
