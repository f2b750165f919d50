- at: 10s
  create:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: high}
      spec:
        replicas: 2
        selector: {matchLabels: {app: high}}
        template:
          metadata: {labels: {app: high, kai.scheduler/queue: a}}
          spec:
            priorityClassName: high
            resourceClaims: [{name: g, resourceClaimTemplateName: gpu1}]
            containers: [{name: main, image: high, resources: {requests: {cpu: '3'}}}]
