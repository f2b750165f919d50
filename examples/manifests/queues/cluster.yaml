# The queue research uses 3 of its 4 CPUs, so sweep waits, and train cannot grow to 5:
#   berth resize check examples/manifests/queues --pod train --requests cpu=5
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
apiVersion: v1
kind: Pod
metadata:
  name: train
  namespace: ml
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
apiVersion: v1
kind: Pod
metadata:
  name: sweep
  namespace: ml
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
apiVersion: v1
kind: Pod
metadata:
  name: api
  namespace: ml
  annotations: {pod-group-name: api}
spec:
  schedulerName: kai-scheduler
  nodeName: ml-1
  containers:
    - name: main
      image: example.com/api
      resources:
        requests: {cpu: "2", memory: 2Gi}
