---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '2', memory: 64Gi, pods: '110'}}}
---
{apiVersion: leaderworkerset.x-k8s.io/v1, kind: LeaderWorkerSet, metadata: {name: serve}, spec: {replicas: 1, startupPolicy: LeaderReady,
    leaderWorkerTemplate: {size: 3, workerTemplate: {spec: {schedulerName: volcano, containers: [{name: main, image: example.com/app,
              resources: {requests: {cpu: '1'}}}]}}}}}
