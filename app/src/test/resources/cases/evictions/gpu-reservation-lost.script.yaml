- at: 5s
  create:
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: backlog, namespace: default}
    spec:
      replicas: 2
      selector: {matchLabels: {app: backlog}}
      template:
        metadata: {labels: {app: backlog, kai.scheduler/queue: a}}
        spec:
          schedulerName: berth
          containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '1'}, claims: [{name: g}]}}]
          priorityClassName: low
          resourceClaims: [{name: g, resourceClaimTemplateName: gpu1}]
- {at: 10s, scale: deployment/default/a1, replicas: 0}
- {at: 10s, scale: deployment/default/a2, replicas: 0}
- at: 11s
  create:
    apiVersion: v1
    kind: Pod
    metadata: {labels: {app: b, kai.scheduler/queue: b}, name: b, namespace: default}
    spec:
      schedulerName: berth
      containers: [{name: c, image: registry.example/x, resources: {requests: {cpu: '2'}, claims: [{name: g}]}}]
      priorityClassName: low
      resourceClaims: [{name: g, resourceClaimTemplateName: gpu2}]
