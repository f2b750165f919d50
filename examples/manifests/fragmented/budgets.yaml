apiVersion: v1
kind: Namespace
metadata: {name: store}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db, namespace: store}
spec: {minAvailable: 1, selector: {matchLabels: {app: db}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: store}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
