apiVersion: v1
kind: Node
metadata: {name: cpu-1}
status: {allocatable: {cpu: "4", memory: 16Gi, pods: "110"}}
---
apiVersion: v1
kind: Node
metadata: {name: gpu-1, labels: {pool: gpu}}
status: {allocatable: {cpu: "32", memory: 128Gi, pods: "110", nvidia.com/gpu: "4"}}
---
apiVersion: v1
kind: Pod
metadata: {name: train}
spec:
  schedulerName: my-scheduler
  containers: [{name: main, image: registry.example/train, resources: {limits: {cpu: "8", nvidia.com/gpu: "2"}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: batch}
spec:
  schedulerName: my-scheduler
  containers: [{name: main, image: registry.example/batch, resources: {requests: {cpu: "8"}}}]
