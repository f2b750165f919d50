rules:
- group: kubeflow.org
  versions: [v1]
  kind: TFJob
  pods:
  - forEach: spec.tfReplicaSpecs.map(role, role)
    name: item
    replicas: spec.tfReplicaSpecs[item].?replicas.orValue(1)
    template: spec.tfReplicaSpecs[item].template
