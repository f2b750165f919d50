# The rights that OPSche needs beyond the role system:kube-scheduler. Name your scheduler's service account as the subject.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: berth-opsche
rules:
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  # Without these three, a plan may evict a pod whose claim template or class is gone, so that its replacement cannot start.
  - apiGroups: [resource.k8s.io]
    resources: [resourceclaimtemplates]
    verbs: [list, watch]
  - apiGroups: [scheduling.k8s.io]
    resources: [priorityclasses]
    verbs: [list, watch]
  - apiGroups: [node.k8s.io]
    resources: [runtimeclasses]
    verbs: [list, watch]
  # Without this, a plan may evict a pod whose replacement a ResourceQuota refuses.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [list, watch]
  # Optional, for movable: [jobs]. Without it, a plan cannot see a Job's template or whether the Job has a retry left.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: berth-opsche
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: berth-opsche}
subjects:
  - {apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:kube-scheduler"}
