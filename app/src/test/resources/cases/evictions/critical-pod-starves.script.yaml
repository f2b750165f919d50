- at: 10s
  create:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: dns}
    spec:
      replicas: 1
      selector: {matchLabels: {app: dns}}
      template:
        metadata: {labels: {app: dns}}
        spec:
          schedulerName: berth
          containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '1'}}}]
          priorityClassName: system-cluster-critical
