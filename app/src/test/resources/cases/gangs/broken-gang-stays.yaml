---
{apiVersion: v1, kind: Node, metadata: {name: a1, labels: {rack: a}}, status: {allocatable: {cpu: '64', pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a2, labels: {rack: a}}, status: {allocatable: {cpu: '64', pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b1, labels: {rack: b}}, spec: {unschedulable: true},
  status: {allocatable: {cpu: '64', pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: b2, labels: {rack: b}}, spec: {unschedulable: true},
  status: {allocatable: {cpu: '64', pods: '110', nvidia.com/gpu: '8'}}}
---
{apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: train},
  spec: {schedulingPolicy: {gang: {minCount: 2}}, schedulingConstraints: {topology: [{key: rack}]}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: train}, spec: {completionMode: Indexed, parallelism: 2, completions: 2, backoffLimit: 100,
    template: {spec: {schedulerName: berth, restartPolicy: Never, schedulingGroup: {podGroupName: train},
        containers: [{name: main, image: 'example.com/app:1', resources: {limits: {nvidia.com/gpu: '8'}}}]}}}}
