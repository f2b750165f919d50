# All nodes reach two devices. A replica has one, and an urgent gang needs both.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: fabric-0}, spec: {driver: dev.example.com, pool: {
      name: fabric, generation: 1, resourceSliceCount: 1}, nodeSelector: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname,
              operator: In, values: [n0, n1, n2]}]}]}, devices: [{name: far0, attributes: {type: {string: far}, numa: {int: 0}}},
      {name: far1, attributes: {type: {string: far}, numa: {int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: far}, spec: {selectors: [{cel: {expression: 'device.attributes[''dev.example.com''].type
            == ''far'''}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
