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
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu}
spec: {}
---
apiVersion: v1
kind: Node
metadata:
  name: g1
  labels: {kubernetes.io/hostname: g1}
status:
  capacity: {cpu: '32', memory: 64Gi, pods: '110'}
  allocatable: {cpu: '32', memory: 64Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: g1}
spec:
  driver: gpu.example.com
  nodeName: g1
  pool: {name: g1, generation: 1, resourceSliceCount: 1}
  devices:
  - {name: gpu-0}
  - {name: gpu-1}
  - {name: gpu-2}
  - {name: gpu-3}
---
apiVersion: v1
kind: Node
metadata:
  name: g2
  labels: {kubernetes.io/hostname: g2}
status:
  capacity: {cpu: '32', memory: 64Gi, pods: '110'}
  allocatable: {cpu: '32', memory: 64Gi, pods: '110'}
  conditions:
  - {type: Ready, status: 'True'}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: g2}
spec:
  driver: gpu.example.com
  nodeName: g2
  pool: {name: g2, generation: 1, resourceSliceCount: 1}
  devices:
  - {name: gpu-0}
  - {name: gpu-1}
  - {name: gpu-2}
  - {name: gpu-3}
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
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    gpu: {quota: 0, limit: 1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
  parentQueue: root
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpuall}
spec:
  spec:
    devices:
      requests:
      - name: g
        exactly: {deviceClassName: gpu, allocationMode: All}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpualt}
spec:
  spec:
    devices:
      requests:
      - name: g
        firstAvailable:
        - {name: x, deviceClassName: gpu, count: 4}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: all}
spec:
  replicas: 1
  selector:
    matchLabels: {app: all}
  template:
    metadata:
      labels: {app: all, kai.scheduler/queue: a}
    spec:
      schedulerName: kai-scheduler
      containers:
      - name: c
        image: registry.example/x
        resources:
          requests: {cpu: '1'}
          claims:
          - {name: g}
      priorityClassName: low
      resourceClaims:
      - {name: g, resourceClaimTemplateName: gpuall}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: alt}
spec:
  replicas: 1
  selector:
    matchLabels: {app: alt}
  template:
    metadata:
      labels: {app: alt, kai.scheduler/queue: a}
    spec:
      schedulerName: kai-scheduler
      containers:
      - name: c
        image: registry.example/x
        resources:
          requests: {cpu: '1'}
          claims:
          - {name: g}
      priorityClassName: low
      resourceClaims:
      - {name: g, resourceClaimTemplateName: gpualt}
