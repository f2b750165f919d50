---
{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {kubernetes.io/hostname: n1}}, status: {allocatable: {cpu: '4',
      memory: 64Gi, pods: '110'}}}
---
{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: app-0}, spec: {minMember: 1, minResources: {
      cpu: '3'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: driver-0}, spec: {completionMode: Indexed, parallelism: 1, completions: 1,
    template: {metadata: {labels: {app: driver-0}, annotations: {scheduling.k8s.io/group-name: app-0}}, spec: {schedulerName: volcano,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}
---
{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: app-1}, spec: {minMember: 1, minResources: {
      cpu: '3'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: driver-1}, spec: {completionMode: Indexed, parallelism: 1, completions: 1,
    template: {metadata: {labels: {app: driver-1}, annotations: {scheduling.k8s.io/group-name: app-1}}, spec: {schedulerName: volcano,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}
---
{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: app-2}, spec: {minMember: 1, minResources: {
      cpu: '3'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: driver-2}, spec: {completionMode: Indexed, parallelism: 1, completions: 1,
    template: {metadata: {labels: {app: driver-2}, annotations: {scheduling.k8s.io/group-name: app-2}}, spec: {schedulerName: volcano,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}
---
{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: app-3}, spec: {minMember: 1, minResources: {
      cpu: '3'}}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: driver-3}, spec: {completionMode: Indexed, parallelism: 1, completions: 1,
    template: {metadata: {labels: {app: driver-3}, annotations: {scheduling.k8s.io/group-name: app-3}}, spec: {schedulerName: volcano,
        containers: [{name: main, image: 'example.com/app:1', resources: {requests: {cpu: '1'}}}], restartPolicy: Never}}}}
