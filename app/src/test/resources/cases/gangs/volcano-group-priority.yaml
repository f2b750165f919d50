---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {kubernetes.io/hostname: g2}}, status: {allocatable: {cpu: '16',
      memory: 64Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: low}, value: 10}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}
---
{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: batch}, spec: {minMember: 4, priorityClassName: low}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: batch}, spec: {completionMode: Indexed, parallelism: 4, completions: 4,
    template: {metadata: {labels: {app: batch}, annotations: {scheduling.k8s.io/group-name: batch}}, spec: {schedulerName: volcano,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}],
        restartPolicy: Never}}}}
