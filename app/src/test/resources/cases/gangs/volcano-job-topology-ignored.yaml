---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1, example.com/rack: r1}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '1'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {kubernetes.io/hostname: g2, example.com/rack: r2}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '1'}}}
---
{apiVersion: batch.volcano.sh/v1alpha1, kind: Job, metadata: {name: fit}, spec: {schedulerName: volcano, minAvailable: 2,
    networkTopology: {mode: hard, highestTierAllowed: 1}, tasks: [{name: worker, replicas: 2, template: {spec: {restartPolicy: Never,
            containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}]}}}]}}
