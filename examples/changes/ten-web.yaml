# For manifests/two-zones: these replicas fit into both zones together, but not into one.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 10
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: web, image: "web:1.4", resources: {requests: {cpu: 1, memory: 1Gi}}}
