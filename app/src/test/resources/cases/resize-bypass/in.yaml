apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: low}
value: 10
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: mid}
value: 50
---
apiVersion: v1
kind: Node
metadata:
  name: n1
  labels: {kubernetes.io/hostname: n1}
status:
  capacity: {cpu: '16', memory: 64Gi, pods: '110'}
  allocatable: {cpu: '16', memory: 64Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: root}
spec:
  resources:
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    gpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: a}
spec:
  resources:
    cpu: {quota: -1, limit: 2000, overQuotaWeight: 1}
    gpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
  parentQueue: root
---
apiVersion: scheduling.run.ai/v2alpha2
kind: PodGroup
metadata: {name: pg}
spec: {queue: a, minMember: 1}
---
apiVersion: v1
kind: Pod
metadata:
  labels: {app: grouped}
  annotations: {pod-group-name: pg}
  name: grouped
spec:
  schedulerName: kai-scheduler
  containers:
  - name: c
    image: registry.example/x
    resources:
      requests: {cpu: '1'}
  priorityClassName: low
---
apiVersion: v1
kind: Pod
metadata:
  labels: {app: labelled, kai.scheduler/queue: a}
  name: labelled
spec:
  schedulerName: kai-scheduler
  containers:
  - name: c
    image: registry.example/x
    resources:
      requests: {cpu: '1'}
  priorityClassName: low
