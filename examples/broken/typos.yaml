# Common typing mistakes: see docs/reference/simulation.md.
apiVersion: v1
kind: Pod
metadata:
  name: one
spec:
  containers:
  - name: app
    resources:
      requests: {cpu: 2 cores, memory: -1Gi}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: two
spec:
  replicas: "3"
  selector: {matchLabels: {app: two}}
  template:
    metadata: {labels: {app: two}}
    spec:
      nodeselector: {disk: ssd}
      containers:
      - name: app
