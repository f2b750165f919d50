---
{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: urgent}, spec: {minMember: 2, priorityClassName: high}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: urgent}, spec: {completionMode: Indexed, parallelism: 2, completions: 2,
    template: {metadata: {labels: {app: urgent}, annotations: {scheduling.k8s.io/group-name: urgent}}, spec: {schedulerName: volcano,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}, limits: {nvidia.com/gpu: '1'}}}],
        restartPolicy: Never}}}}
