# The scheduler starts after a pod has finished, and before its claim is released. The pod urgent needs a GPU.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0-0}, spec: {driver: gpu.example.com, pool: {name: n0,
      generation: 1, resourceSliceCount: 1}, nodeName: n0, devices: [{name: n0-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}, {name: n0-gpu1, attributes: {type: {string: gpu}, numa: {int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {selectors: [{cel: {expression: 'device.attributes[''gpu.example.com''].type
            == ''gpu'''}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: 100, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: done-0-c0, namespace: default, uid: uid-done-0-c0,
    creationTimestamp: '2025-12-31T00:00:00Z', finalizers: [resource.kubernetes.io/delete-protection]}, spec: {devices: {
      requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1, allocationMode: ExactCount}}]}}, status: {allocation: {
      devices: {results: [{request: r0, driver: gpu.example.com, pool: n0, device: n0-gpu0}]}, nodeSelector: {nodeSelectorTerms: [
          {matchFields: [{key: metadata.name, operator: In, values: [n0]}]}]}}, reservedFor: [{resource: pods, name: done-0,
        uid: uid-done-0}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: done-0, labels: {job: done, kai.scheduler/queue: a}, namespace: default, uid: uid-done-0,
    creationTimestamp: '2025-12-31T00:00:00Z'}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30, resourceClaims: [
      {name: c0, resourceClaimName: done-0-c0}], containers: [{name: main, image: 'example.com/work:1', resources: {requests: {
            cpu: '1'}}}], nodeName: n0, priority: 0, restartPolicy: Never, schedulerName: default-scheduler}, status: {phase: Succeeded,
    startTime: '2025-12-31T00:00:00Z'}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: bystander-0-c0, namespace: default, uid: uid-bystander-0-c0,
    creationTimestamp: '2025-12-31T00:00:00Z', finalizers: [resource.kubernetes.io/delete-protection]}, spec: {devices: {
      requests: [{name: r0, exactly: {deviceClassName: gpu, count: 1, allocationMode: ExactCount}}]}}, status: {allocation: {
      devices: {results: [{request: r0, driver: gpu.example.com, pool: n0, device: n0-gpu1}]}, nodeSelector: {nodeSelectorTerms: [
          {matchFields: [{key: metadata.name, operator: In, values: [n0]}]}]}}, reservedFor: [{resource: pods, name: bystander-0,
        uid: uid-bystander-0}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: bystander-0, labels: {job: bystander, kai.scheduler/queue: a}, namespace: default,
    uid: uid-bystander-0, creationTimestamp: '2025-12-31T00:00:00Z'}, spec: {priorityClassName: p0, terminationGracePeriodSeconds: 30,
    resourceClaims: [{name: c0, resourceClaimName: bystander-0-c0}], containers: [{name: main, image: 'example.com/work:1',
        resources: {requests: {cpu: '1'}}}], nodeName: n0, priority: 0, restartPolicy: Never, schedulerName: default-scheduler},
  status: {phase: Running, startTime: '2025-12-31T00:00:00Z'}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: urgent-0-c0}, spec: {devices: {requests: [{name: r0,
          exactly: {deviceClassName: gpu, count: 1}}]}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: urgent-0, labels: {job: urgent, kai.scheduler/queue: a}}, spec: {priorityClassName: p50,
    terminationGracePeriodSeconds: 30, resourceClaims: [{name: c0, resourceClaimName: urgent-0-c0}], containers: [{name: main,
        image: 'example.com/work:1', resources: {requests: {cpu: '1'}}}]}}
