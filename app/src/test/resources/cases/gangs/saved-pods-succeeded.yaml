---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {cpu: {limit: -1, overQuotaWeight: 1,
        quota: -1}, gpu: {limit: -1, overQuotaWeight: 1, quota: -1}, memory: {limit: -1, overQuotaWeight: 1, quota: -1}}}}
---
{apiVersion: v1, kind: Node, metadata: {labels: {kubernetes.io/hostname: g1}, name: g1}, status: {allocatable: {cpu: '16',
      memory: 64Gi, nvidia.com/gpu: '2', pods: '110'}}}
---
{apiVersion: v1, kind: Node, metadata: {labels: {kubernetes.io/hostname: g2}, name: g2}, status: {allocatable: {cpu: '16',
      memory: 64Gi, nvidia.com/gpu: '2', pods: '110'}}}
---
{apiVersion: v1, kind: Pod, metadata: {annotations: {pod-group-name: g}, labels: {app: train}, name: train-0}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1'}}}], nodeName: g1,
    restartPolicy: Never, schedulerName: kai-scheduler}, status: {phase: Succeeded}}
---
{apiVersion: v1, kind: Pod, metadata: {annotations: {pod-group-name: g}, labels: {app: train}, name: train-1}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1'}}}], nodeName: g1,
    restartPolicy: Never, schedulerName: kai-scheduler}, status: {phase: Succeeded}}
---
{apiVersion: v1, kind: Pod, metadata: {annotations: {pod-group-name: g}, labels: {app: train}, name: train-2}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1'}}}], nodeName: g1,
    restartPolicy: Never, schedulerName: kai-scheduler}, status: {phase: Succeeded}}
---
{apiVersion: v1, kind: Pod, metadata: {annotations: {pod-group-name: g}, labels: {app: train}, name: train-3}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1'}}}], nodeName: g1,
    restartPolicy: Never, schedulerName: kai-scheduler}, status: {phase: Succeeded}}
---
{apiVersion: v1, kind: Pod, metadata: {annotations: {pod-group-name: g}, labels: {app: train}, name: train-4}, spec: {containers: [
      {image: 'example.com/app:1', name: main, resources: {limits: {nvidia.com/gpu: '1'}, requests: {cpu: '1'}}}], restartPolicy: Never,
    schedulerName: kai-scheduler}}
---
{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: g}, spec: {minMember: 4, queue: team}}
