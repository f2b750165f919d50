# The gang me has its turn on the idle n0, and on n1, which comes free at hour 3. At hour 2, n0 is unreachable for 86 s.
---
{apiVersion: v1, kind: Node, metadata: {name: n0}, status: {allocatable: {cpu: '64', memory: 512Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: '64', memory: 512Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n2}, status: {allocatable: {cpu: '64', memory: 512Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: v1, kind: Node, metadata: {name: n3}, status: {allocatable: {cpu: '64', memory: 512Gi, nvidia.com/gpu: '8'}}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: p50}, value: 50}
---
{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {cpu: {quota: -1, limit: -1, overQuotaWeight: 1},
      memory: {quota: -1, limit: -1}, gpu: {quota: 32, limit: -1, overQuotaWeight: 1}}}}
