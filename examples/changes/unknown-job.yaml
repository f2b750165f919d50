# A workload of a kind that Berth has no rule for.
apiVersion: example.com/v1
kind: RenderJob
metadata: {name: frames, namespace: shop}
spec:
  replicas: 8
  template:
    spec:
      containers:
      - name: render
        image: example.com/render
        resources:
          requests: {cpu: "2"}
