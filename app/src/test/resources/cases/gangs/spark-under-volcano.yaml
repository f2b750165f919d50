---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '4', memory: 64Gi, pods: '110'}}}
---
{apiVersion: sparkoperator.k8s.io/v1beta2, kind: SparkApplication, metadata: {name: etl-a}, spec: {type: Scala, batchScheduler: volcano,
    driver: {cores: 1}, executor: {cores: 1, instances: 2}}}
---
{apiVersion: sparkoperator.k8s.io/v1beta2, kind: SparkApplication, metadata: {name: etl-b}, spec: {type: Scala, batchScheduler: volcano,
    driver: {cores: 1}, executor: {cores: 1, instances: 2}}}
