---
{apiVersion: v1, kind: Node, metadata: {name: g1, labels: {kubernetes.io/hostname: g1, example.com/rack: r1}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: g2, labels: {kubernetes.io/hostname: g2, example.com/rack: r2}}, status: {
    allocatable: {cpu: '16', memory: 32Gi, pods: '110', nvidia.com/gpu: '2'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: fit, labels: {kueue.x-k8s.io/queue-name: team}}, spec: {parallelism: 4,
    completions: 4, template: {metadata: {annotations: {kueue.x-k8s.io/podset-required-topology: example.com/rack}}, spec: {
        restartPolicy: Never, containers: [{name: main, image: example.com/app, resources: {requests: {cpu: '1'}, limits: {
                nvidia.com/gpu: '1'}}}]}}}}
