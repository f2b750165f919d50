---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {rack: g}}, status: {allocatable: {cpu: '64', pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {rack: g}}, status: {allocatable: {cpu: '64', pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 10}
---
{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: batch}, spec: {schedulingPolicy: {gang: {minCount: 2}}, disruptionMode: {all: {}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: batch-0}, spec: {nodeName: g1, schedulingGroup: {podGroupName: batch},
    containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '8'}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: batch-1}, spec: {nodeName: g2, schedulingGroup: {podGroupName: batch},
    containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '8'}}}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: urgent}, spec: {priorityClassName: high,
    containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '1'}}}]}}
