---
{apiVersion: v1, kind: Node, metadata: {name: spot, labels: {kubernetes.io/hostname: spot}}, status: {allocatable: {cpu: '64',
      memory: 512Gi, pods: '110'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: steady, labels: {kubernetes.io/hostname: steady}}, status: {allocatable: {
      cpu: '64', memory: 512Gi, pods: '110'}}, spec: {unschedulable: true}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {gpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      cpu: {quota: -1, limit: -1, overQuotaWeight: 1}, memory: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: fabric}, spec: {driver: fabric.example.com, allNodes: true,
    pool: {name: fabric, generation: 1, resourceSliceCount: 1}, devices: [{name: link-0, bindingConditions: [example.com/attached],
        bindingFailureConditions: [example.com/failed]}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: fabric.example.com}, spec: {selectors: [{cel: {expression: device.driver
            == 'fabric.example.com'}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: link}, spec: {spec: {devices: {requests: [
          {name: gpu, exactly: {deviceClassName: fabric.example.com, count: 1}}]}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: worker, labels: {kai.scheduler/queue: team}}, spec: {schedulerName: berth,
    containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1', memory: 1Gi}, claims: [{name: gpu}]}}],
    resourceClaims: [{name: gpu, resourceClaimTemplateName: link}]}}
