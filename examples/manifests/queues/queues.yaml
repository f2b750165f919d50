# CPU is in thousandths of a core, memory in 10^6 bytes; -1 is unlimited.
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: company}
spec:
  resources:
    cpu: {quota: 8000, limit: 10000}
    memory: {quota: 17180, limit: 34360}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: research}
spec:
  parentQueue: company
  resources:
    cpu: {quota: 2000, limit: 4000}
    memory: {quota: 8590, limit: 17180}
---
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: serving}
spec:
  parentQueue: company
  resources:
    cpu: {quota: 6000, limit: -1}
    memory: {quota: 8590, limit: -1}
