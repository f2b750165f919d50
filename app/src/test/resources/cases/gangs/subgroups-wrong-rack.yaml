---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: dc}, spec: {levels: [{nodeLabel: rack}]}}
---
{apiVersion: v1, kind: Node, metadata: {name: a1, labels: {kubernetes.io/hostname: a1, rack: a}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a2, labels: {kubernetes.io/hostname: a2, rack: a}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a3, labels: {kubernetes.io/hostname: a3, rack: a}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b1, labels: {kubernetes.io/hostname: b1, rack: b}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b2, labels: {kubernetes.io/hostname: b2, rack: b}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b3, labels: {kubernetes.io/hostname: b3, rack: b}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b4, labels: {kubernetes.io/hostname: b4, rack: b}}, status: {allocatable: {
      cpu: '16', memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: serve}, spec: {queue: team, subGroups: [{name: decode-1,
        minMember: 2, topologyConstraint: {topology: dc, requiredTopologyLevel: rack}}, {name: decode-2, minMember: 2, topologyConstraint: {
          topology: dc, requiredTopologyLevel: rack}}, {name: prefill, minMember: 3, topologyConstraint: {topology: dc,
          requiredTopologyLevel: rack}}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: decode-1}, spec: {replicas: 2, selector: {matchLabels: {app: decode-1}},
    template: {metadata: {labels: {app: decode-1, kai.scheduler/subgroup-name: decode-1}, annotations: {pod-group-name: serve}},
      spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                cpu: '1'}, limits: {nvidia.com/gpu: '2'}}}]}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: decode-2}, spec: {replicas: 2, selector: {matchLabels: {app: decode-2}},
    template: {metadata: {labels: {app: decode-2, kai.scheduler/subgroup-name: decode-2}, annotations: {pod-group-name: serve}},
      spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                cpu: '1'}, limits: {nvidia.com/gpu: '2'}}}]}}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: prefill}, spec: {replicas: 3, selector: {matchLabels: {app: prefill}},
    template: {metadata: {labels: {app: prefill, kai.scheduler/subgroup-name: prefill}, annotations: {pod-group-name: serve}},
      spec: {schedulerName: kai-scheduler, containers: [{name: main, image: 'example.com/app:1', resources: {requests: {
                cpu: '1'}, limits: {nvidia.com/gpu: '2'}}}]}}}}
