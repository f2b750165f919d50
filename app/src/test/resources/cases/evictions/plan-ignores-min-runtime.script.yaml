- at: 10s
  create:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: job}
      spec:
        replicas: 1
        selector: {matchLabels: {app: job}}
        template:
          metadata: {labels: {app: job, kai.scheduler/queue: a}}
          spec: {priorityClassName: high, containers: [{name: main, image: job, resources: {requests: {cpu: '4'}}}]}
