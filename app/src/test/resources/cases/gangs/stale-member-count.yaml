---
{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {kubernetes.io/hostname: n1}}, status: {allocatable: {cpu: '8',
      memory: 32Gi, pods: '110'}}}
---
{apiVersion: scheduling.x-k8s.io/v1alpha1, kind: PodGroup, metadata: {name: fit}, spec: {minMember: 4}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: work}, spec: {replicas: 3, selector: {matchLabels: {app: work}},
    template: {metadata: {labels: {app: work, scheduling.x-k8s.io/pod-group: fit}}, spec: {containers: [{name: main, image: example.com/app,
            resources: {requests: {cpu: '1'}}}]}}}}
