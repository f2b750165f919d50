# Two nodes with one shareable a100 each, both partly in use, and a node with an idle t4. "whole" needs a complete a100.
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: a100}
spec: {selectors: [{cel: {expression: 'device.attributes["gpu.example.com"].model == "a100"'}}]}
---
apiVersion: v1
kind: Node
metadata: {name: n1}
status: {allocatable: {cpu: "8", pods: "10"}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: n1}
spec:
  driver: gpu.example.com
  nodeName: n1
  pool: {name: n1, generation: 1, resourceSliceCount: 1}
  devices: [{name: gpu, allowMultipleAllocations: true, attributes: {model: {string: a100}}, capacity: {memory: {value: 60Gi}}}]
---
apiVersion: v1
kind: Node
metadata: {name: n2}
status: {allocatable: {cpu: "8", pods: "10"}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: n2}
spec:
  driver: gpu.example.com
  nodeName: n2
  pool: {name: n2, generation: 1, resourceSliceCount: 1}
  devices: [{name: gpu, allowMultipleAllocations: true, attributes: {model: {string: a100}}, capacity: {memory: {value: 60Gi}}}]
---
apiVersion: v1
kind: Node
metadata: {name: n3}
status: {allocatable: {cpu: "8", pods: "10"}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: n3}
spec:
  driver: gpu.example.com
  nodeName: n3
  pool: {name: n3, generation: 1, resourceSliceCount: 1}
  devices: [{name: gpu, allowMultipleAllocations: true, attributes: {model: {string: t4}}, capacity: {memory: {value: 60Gi}}}]
---
apiVersion: v1
kind: Pod
metadata: {name: third, uid: third, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: third, uid: o20, controller: true}]}
spec: {nodeName: n1, containers: [{name: c, image: i}], resourceClaims: [{name: gpu, resourceClaimName: third}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: third, finalizers: [resource.kubernetes.io/delete-protection]}
spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: a100, capacity: {requests: {memory: 20Gi}}}}]}}
status:
  reservedFor: [{resource: pods, name: third, uid: third}]
  allocation:
    nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n1]}]}]}
    devices:
      results:
      - {request: gpu, driver: gpu.example.com, pool: n1, device: gpu, consumedCapacity: {memory: 20Gi},
         shareID: 00000000-0000-4000-8000-000000000020}
---
apiVersion: v1
kind: Pod
metadata: {name: rest, uid: rest, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: rest, uid: o40, controller: true}]}
spec: {nodeName: n2, containers: [{name: c, image: i}], resourceClaims: [{name: gpu, resourceClaimName: rest}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: rest, finalizers: [resource.kubernetes.io/delete-protection]}
spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: a100, capacity: {requests: {memory: 40Gi}}}}]}}
status:
  reservedFor: [{resource: pods, name: rest, uid: rest}]
  allocation:
    nodeSelector: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [n2]}]}]}
    devices:
      results:
      - {request: gpu, driver: gpu.example.com, pool: n2, device: gpu, consumedCapacity: {memory: 40Gi},
         shareID: 00000000-0000-4000-8000-000000000040}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: whole}
spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: a100}}]}}}
---
apiVersion: v1
kind: Pod
metadata: {name: whole}
spec:
  containers: [{name: c, image: i, ports: [{containerPort: 80, hostPort: 80}]}]
  resourceClaims: [{name: gpu, resourceClaimTemplateName: whole}]
