# A gang needs the GPUs of cheap or of guarded. All pods except cheap have a disruption budget.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0-0}, spec: {driver: dev.example.com, pool: {name: n0,
      generation: 1, resourceSliceCount: 1}, nodeName: n0, devices: [{name: n0-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}, {name: n0-gpu1, attributes: {type: {string: gpu}, numa: {int: 0}}}, {name: n0-gpu2, attributes: {type: {
            string: gpu}, numa: {int: 0}}}, {name: n0-gpu3, attributes: {type: {string: gpu}, numa: {int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1-0}, spec: {driver: dev.example.com, pool: {name: n1,
      generation: 1, resourceSliceCount: 1}, nodeName: n1, devices: [{name: n1-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}, {name: n1-gpu1, attributes: {type: {string: gpu}, numa: {int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {selectors: [{cel: {expression: 'device.attributes[''dev.example.com''].type
            == ''gpu'''}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: kepta}, spec: {minAvailable: 1, selector: {matchLabels: {
        job: kepta}}}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: keptb}, spec: {minAvailable: 1, selector: {matchLabels: {
        job: keptb}}}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: guarded}, spec: {minAvailable: 1, selector: {matchLabels: {
        job: guarded}}}}
