# The queue research uses 3 of its 4 CPUs, so sweep waits, and train cannot grow to 5:
#   berth resize check examples/manifests/queues --pod train --requests cpu=5
# As in a dump, each workload is followed by its pod.
apiVersion: v1
kind: Node
metadata: {name: ml-1}
status:
  allocatable: {cpu: "6", memory: 16Gi, pods: "110"}
---
apiVersion: v1
kind: Node
metadata: {name: ml-2}
status:
  allocatable: {cpu: "4", memory: 16Gi, pods: "110"}
---
apiVersion: scheduling.run.ai/v2alpha2
kind: PodGroup
metadata: {name: train, namespace: ml}
spec: {queue: research, minMember: 1, preemptibility: preemptible}
---
apiVersion: batch/v1
kind: Job
metadata: {name: train, namespace: ml}
spec:
  template:
    metadata:
      labels: {app: train}
      annotations: {pod-group-name: train}
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/train, resources: {requests: {cpu: "3", memory: 4Gi}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: train
  namespace: ml
  labels: {app: train}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train, uid: train, controller: true}]
  annotations: {pod-group-name: train}
spec:
  schedulerName: kai-scheduler
  nodeName: ml-1
  containers:
    - name: main
      image: example.com/train
      resources:
        requests: {cpu: "3", memory: 4Gi}
---
apiVersion: scheduling.run.ai/v2alpha2
kind: PodGroup
metadata: {name: sweep, namespace: ml}
spec: {queue: research, minMember: 1, preemptibility: preemptible}
---
apiVersion: batch/v1
kind: Job
metadata: {name: sweep, namespace: ml}
spec:
  template:
    metadata:
      labels: {app: sweep}
      annotations: {pod-group-name: sweep}
    spec:
      schedulerName: kai-scheduler
      restartPolicy: Never
      containers:
        - {name: main, image: example.com/sweep, resources: {requests: {cpu: "2", memory: 2Gi}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: sweep
  namespace: ml
  labels: {app: sweep}
  ownerReferences: [{apiVersion: batch/v1, kind: Job, name: sweep, uid: sweep, controller: true}]
  annotations: {pod-group-name: sweep}
spec:
  schedulerName: kai-scheduler
  containers:
    - name: main
      image: example.com/sweep
      resources:
        requests: {cpu: "2", memory: 2Gi}
---
apiVersion: scheduling.run.ai/v2alpha2
kind: PodGroup
metadata: {name: api, namespace: ml}
spec: {queue: serving, minMember: 1, preemptibility: non-preemptible}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: api, namespace: ml}
spec:
  selector:
    matchLabels: {app: api}
  template:
    metadata:
      labels: {app: api}
      annotations: {pod-group-name: api}
    spec:
      schedulerName: kai-scheduler
      containers:
        - {name: main, image: example.com/api, resources: {requests: {cpu: "2", memory: 2Gi}}}
---
apiVersion: v1
kind: Pod
metadata:
  name: api
  namespace: ml
  labels: {app: api}
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: api, uid: api, controller: true}]
  annotations: {pod-group-name: api}
spec:
  schedulerName: kai-scheduler
  nodeName: ml-1
  containers:
    - name: main
      image: example.com/api
      resources:
        requests: {cpu: "2", memory: 2Gi}
