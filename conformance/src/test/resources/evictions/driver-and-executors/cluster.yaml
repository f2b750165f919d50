# A driver of 4 CPUs owns four executors of 7, and has borrowed the node. After three hours, the owner asks for 4 CPUs.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '32', memory: 512Gi}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {cpu: {quota: 16000, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: b}, spec: {resources: {cpu: {quota: 16000, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1, overQuotaWeight: 1}}}}
---
{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: etl}, spec: {queue: a, minMember: 1}}
