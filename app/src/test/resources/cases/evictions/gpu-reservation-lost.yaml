apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: low}
value: 10
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpu1}
spec: {spec: {devices: {requests: [{name: g, exactly: {deviceClassName: gpu, count: 1}}]}}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpu2}
spec: {spec: {devices: {requests: [{name: g, exactly: {deviceClassName: gpu, count: 2}}]}}}
---
apiVersion: v1
kind: Node
metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}
status:
  capacity: {cpu: '32', memory: 64Gi, pods: '110'}
  allocatable: {cpu: '32', memory: 64Gi, pods: '110'}
  conditions: [{type: Ready, status: 'True'}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: g1}
spec:
  driver: gpu.example.com
  nodeName: g1
  pool: {name: g1, generation: 1, resourceSliceCount: 1}
  devices: [{name: gpu-0}, {name: gpu-1}]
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
    gpu: {quota: 0, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
  parentQueue: root
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: b}
spec:
  resources:
    cpu: {quota: -1, limit: -1, overQuotaWeight: 1}
    gpu: {quota: 2, limit: -1, overQuotaWeight: 1}
    memory: {quota: -1, limit: -1, overQuotaWeight: 1}
  parentQueue: root
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: a1}
spec:
  replicas: 1
  selector: {matchLabels: {app: a1}}
  template:
    metadata: {labels: {app: a1, kai.scheduler/queue: a}}
    spec:
      schedulerName: berth
      containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '1'}, claims: [{name: g}]}}]
      priorityClassName: low
      resourceClaims: [{name: g, resourceClaimTemplateName: gpu1}]
      terminationGracePeriodSeconds: 7
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: a2}
spec:
  replicas: 1
  selector: {matchLabels: {app: a2}}
  template:
    metadata: {labels: {app: a2, kai.scheduler/queue: a}}
    spec:
      schedulerName: berth
      containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '1'}, claims: [{name: g}]}}]
      priorityClassName: low
      resourceClaims: [{name: g, resourceClaimTemplateName: gpu1}]
      terminationGracePeriodSeconds: 11
