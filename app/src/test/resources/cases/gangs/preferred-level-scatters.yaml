---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: dc}, spec: {levels: [{nodeLabel: block}, {nodeLabel: rack}]}}
---
{apiVersion: v1, kind: Node, metadata: {name: a1, labels: {kubernetes.io/hostname: a1, rack: a, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a2, labels: {kubernetes.io/hostname: a2, rack: a, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a3, labels: {kubernetes.io/hostname: a3, rack: a, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a4, labels: {kubernetes.io/hostname: a4, rack: a, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b1, labels: {kubernetes.io/hostname: b1, rack: b, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b2, labels: {kubernetes.io/hostname: b2, rack: b, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b3, labels: {kubernetes.io/hostname: b3, rack: b, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b4, labels: {kubernetes.io/hostname: b4, rack: b, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: c1, labels: {kubernetes.io/hostname: c1, rack: c, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: c2, labels: {kubernetes.io/hostname: c2, rack: c, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: c3, labels: {kubernetes.io/hostname: c3, rack: c, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: c4, labels: {kubernetes.io/hostname: c4, rack: c, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: d1, labels: {kubernetes.io/hostname: d1, rack: d, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: d2, labels: {kubernetes.io/hostname: d2, rack: d, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: d3, labels: {kubernetes.io/hostname: d3, rack: d, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: d4, labels: {kubernetes.io/hostname: d4, rack: d, block: one}}, status: {
    allocatable: {cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train, labels: {kai.scheduler/queue: team}, annotations: {kai.scheduler/topology: dc,
      kai.scheduler/topology-required-placement: block, kai.scheduler/topology-preferred-placement: rack, kai.scheduler/batch-min-member: '8'}},
  spec: {completionMode: Indexed, parallelism: 8, completions: 8, template: {metadata: {labels: {app: train}}, spec: {schedulerName: kai-scheduler,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '8'}}}],
        restartPolicy: Never}}}}
