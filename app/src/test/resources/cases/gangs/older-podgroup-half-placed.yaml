---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 32Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: scheduling.k8s.io/v1alpha2, kind: PodGroup, metadata: {name: fit}, spec: {schedulingPolicy: {gang: {minCount: 4}}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: fit}, spec: {parallelism: 4, completions: 4, template: {spec: {restartPolicy: Never,
        schedulingGroup: {podGroupName: fit}, containers: [{name: main, image: example.com/app, resources: {requests: {
                cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}}
