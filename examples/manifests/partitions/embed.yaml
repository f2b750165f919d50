{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: half},
  spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: half}}]}}}}
---
{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: whole},
  spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: whole}}]}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: embed}
spec:
  replicas: 2
  selector: {matchLabels: {app: embed}}
  template:
    metadata: {labels: {app: embed}}
    spec:
      containers: [{name: main, image: example.com/embed, resources: {requests: {cpu: "4"}}}]
      resourceClaims: [{name: gpu, resourceClaimTemplateName: half}]
