# The ConfigMap in which a scheduler named berth stores its state, and the rights on it. Only queues and plans need them.
# Change the subject to your scheduler's identity.
apiVersion: v1
kind: ConfigMap
metadata: {name: berth-state, namespace: kube-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: berth-state, namespace: kube-system}
rules:
  - {apiGroups: [""], resources: [configmaps], resourceNames: [berth-state], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: berth-state, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: berth-state}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:kube-scheduler"}
