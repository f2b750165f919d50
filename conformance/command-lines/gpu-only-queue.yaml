apiVersion: scheduling.run.ai/v2
kind: Queue
metadata: {name: lab}
spec: {resources: {gpu: {quota: 8, limit: -1, overQuotaWeight: 1}}}
