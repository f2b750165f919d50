# Quotas add up exactly: research has 8 H100s (llm) and 8 L4s (lab), product has 8 H100s (search). llm borrows all H100s, so
# research runs 24 GPUs on a quota of 16. search, which runs nothing, asks for one GPU.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: inference}
value: 125
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: build}
value: 100
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: urgent}
value: 75
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: train}
value: 50
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: best-effort}
value: 10
---
apiVersion: v1
kind: Node
metadata:
  name: h0
  labels: {kai.scheduler/node-pool: h100}
status:
  allocatable: {cpu: '64', memory: 1024Gi, nvidia.com/gpu: '8'}
---
apiVersion: v1
kind: Node
metadata:
  name: h1
  labels: {kai.scheduler/node-pool: h100}
status:
  allocatable: {cpu: '64', memory: 1024Gi, nvidia.com/gpu: '8'}
---
apiVersion: v1
kind: Node
metadata:
  name: l0
  labels: {kai.scheduler/node-pool: l4}
status:
  allocatable: {cpu: '64', memory: 1024Gi, nvidia.com/gpu: '8'}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: research}
spec:
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 16, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: product}
spec:
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata:
  name: llm
  labels: {kai.scheduler/node-pool: h100}
spec:
  parentQueue: research
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata:
  name: lab
  labels: {kai.scheduler/node-pool: l4}
spec:
  parentQueue: research
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata:
  name: search
  labels: {kai.scheduler/node-pool: h100}
spec:
  parentQueue: product
  resources:
    cpu: {quota: -1, limit: -1}
    memory: {quota: -1, limit: -1}
    gpu: {quota: 8, limit: -1, overQuotaWeight: 1}
