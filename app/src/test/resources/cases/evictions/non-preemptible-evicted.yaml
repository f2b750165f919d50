apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: low}
value: 10
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: mid}, value: 50}
---
apiVersion: v1
kind: Node
metadata: {name: n1, labels: {kubernetes.io/hostname: n1}}
status:
  capacity: {cpu: '4', memory: 64Gi, pods: '110'}
  allocatable: {cpu: '4', memory: 64Gi, pods: '110'}
  conditions: [{type: Ready, status: 'True'}]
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
    cpu: {quota: 0, limit: -1, overQuotaWeight: 1}
    gpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
  parentQueue: root
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: b}
spec:
  resources:
    cpu: {quota: 4000, limit: -1, overQuotaWeight: 1}
    gpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
  parentQueue: root
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: b}
spec:
  replicas: 4
  selector: {matchLabels: {app: b}}
  template:
    metadata: {labels: {app: b, kai.scheduler/queue: b, kai.scheduler/preemptibility: non-preemptible}}
    spec:
      schedulerName: berth
      containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '1'}}}]
      priorityClassName: low
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: a}
spec:
  replicas: 2
  selector: {matchLabels: {app: a}}
  template:
    metadata: {labels: {app: a, kai.scheduler/queue: a}}
    spec:
      schedulerName: berth
      containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '1'}}}]
      priorityClassName: mid
