apiVersion: v1
kind: ServiceAccount
metadata: {name: my-scheduler, namespace: kube-system}
---
# The rights of the default plugins.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: my-scheduler}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:kube-scheduler"}
subjects: [{kind: ServiceAccount, name: my-scheduler, namespace: kube-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: my-scheduler-volumes}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:volume-scheduler"}
subjects: [{kind: ServiceAccount, name: my-scheduler, namespace: kube-system}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: my-scheduler, namespace: kube-system}
rules:
# Leader election. The Lease has the scheduler's name.
- {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
- {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [my-scheduler], verbs: [get, update]}
# The rights of your plugins: list and watch for each lister. TeamQuota reads one ConfigMap.
- {apiGroups: [""], resources: [configmaps], resourceNames: [team-quota], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: my-scheduler, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: my-scheduler}
subjects: [{kind: ServiceAccount, name: my-scheduler, namespace: kube-system}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: my-scheduler, namespace: kube-system}
spec:
  replicas: 1 # Further replicas stand by.
  strategy: {type: Recreate}
  selector: {matchLabels: {app: my-scheduler}}
  template:
    metadata: {labels: {app: my-scheduler}}
    spec:
      serviceAccountName: my-scheduler
      securityContext: {runAsNonRoot: true, runAsUser: 65532}
      containers:
      - name: scheduler
        image: registry.example/my-scheduler:1
        command: [java, "-XX:MaxRAMPercentage=70", -jar, /my-scheduler.jar]
        args: [run, --scheduler-name, my-scheduler, --address, 0.0.0.0]
        resources: {requests: {cpu: 500m}, limits: {memory: 1Gi}}
        startupProbe: {httpGet: {path: /livez, port: 10251}, failureThreshold: 12}
        livenessProbe: {httpGet: {path: /livez, port: 10251}, timeoutSeconds: 15}
        readinessProbe: {httpGet: {path: /readyz, port: 10251}, timeoutSeconds: 15}
