# An urgent gang and a pod of low priority wait for the GPUs of a gang that finishes at 100 s.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '8', memory: 64Gi}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n0-0}, spec: {driver: dev.example.com, pool: {name: n0,
      generation: 1, resourceSliceCount: 1}, nodeName: n0, devices: [{name: n0-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: n1-0}, spec: {driver: dev.example.com, pool: {name: n1,
      generation: 1, resourceSliceCount: 1}, nodeName: n1, devices: [{name: n1-gpu0, attributes: {type: {string: gpu}, numa: {
            int: 0}}}]}}
---
{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec: {selectors: [{cel: {expression: 'device.attributes[''dev.example.com''].type
            == ''gpu'''}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p0}, value: 0}
