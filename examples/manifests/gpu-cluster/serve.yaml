# Four small pods. By default they would take one node each.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: serve
  labels: {kai.scheduler/queue: serving}
spec:
  replicas: 4
  selector:
    matchLabels: {app: serve}
  template:
    metadata:
      labels: {app: serve}
    spec:
      schedulerName: berth
      containers:
        - name: server
          image: example.com/serve
          resources:
            requests: {cpu: "4", memory: 16Gi}
            limits: {nvidia.com/gpu: "1"}
