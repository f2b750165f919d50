# For examples/manifests/partitions: a pod asks for a whole GPU.
- at: 1m
  create:
    apiVersion: v1
    kind: Pod
    metadata: {name: train}
    spec:
      containers: [{name: main, image: example.com/train}]
      resourceClaims: [{name: gpu, resourceClaimTemplateName: whole}]
