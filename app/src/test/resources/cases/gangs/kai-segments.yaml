---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1, example.com/rack: r1}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '1'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {kubernetes.io/hostname: g2, example.com/rack: r2}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '1'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g3, labels: {kubernetes.io/hostname: g3, example.com/rack: r3}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '1'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g4, labels: {kubernetes.io/hostname: g4, example.com/rack: r4}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '1'}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1, overQuotaWeight: 1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: kai.scheduler/v1alpha1, kind: Topology, metadata: {name: hall}, spec: {levels: [{nodeLabel: example.com/rack}]}}
---
{apiVersion: kubeflow.org/v1, kind: PyTorchJob, metadata: {name: fit, labels: {kai.scheduler/queue: team}}, spec: {pytorchReplicaSpecs: {
      Worker: {replicas: 4, template: {metadata: {annotations: {kai.scheduler/topology: hall, kai.scheduler/segment-topology-required-placement: example.com/rack,
              kai.scheduler/segment-size: '2'}}, spec: {schedulerName: kai-scheduler, containers: [{name: main, image: example.com/app,
                resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}}}
