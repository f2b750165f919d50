# At most 4 CPUs, in thousandths. An omitted limit is 0, so the other resources are set to -1, unlimited.
apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: team}
spec:
  resources:
    cpu: {quota: 4000, limit: 4000}
    memory: {quota: -1, limit: -1}
    gpu: {quota: -1, limit: -1}
