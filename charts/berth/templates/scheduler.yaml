{{- $id := list . "scheduler" }}
{{- $own := .Values.scheduler }}
{{- $plugins := include "berth.plugins" . | fromJson }}
{{- $lease := (include "berth.config" . | fromYaml).leaderElection }}
apiVersion: v1
kind: ConfigMap
{{ include "berth.metadata" (list . "config") }}
data:
  config.yaml: |
    {{- include "berth.config" . | nindent 4 }}
{{- if not .Values.priorityClass.existingName }}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
{{ include "berth.clusterMetadata" (list . "critical") }}
value: {{ int .Values.priorityClass.value }}
description: For the pods of Berth's scheduler and webhook.
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "berth.clusterMetadata" $id }}
rules:
{{- range .Files.Get "files/rights.yaml" | fromYamlArray }}
  {{- $needed := not .for }}
  {{- range .for }}{{ $needed = or $needed (hasKey $plugins .) }}{{ end }}
  {{- range $needed | ternary .rules list }}
  - {{ toJson . }}
  {{- end }}
{{- end }}
{{- if $plugins.QueueCapacity }}{{ include "berth.ownerRules" . }}{{ end }}
{{- if include "berth.schedulerNames" . | fromJsonArray | has "default-scheduler" }}
  # To warn if kube-scheduler is running too.
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [kube-scheduler], verbs: [get]}
{{- end }}
{{- range $own.extraRules }}
  - {{ toJson . }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "berth.clusterMetadata" (list . "lease") }}
  namespace: {{ quote $lease.resourceNamespace }}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ quote $lease.resourceName }}], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "berth.clusterMetadata" (list . "lease") }}
  namespace: {{ quote $lease.resourceNamespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "berth.name" . }}-lease}
subjects:
  - {kind: ServiceAccount, name: {{ include "berth.name" . }}-scheduler, namespace: {{ quote .Release.Namespace }}}
---
{{- $workload := dict "root" . "component" "scheduler" "replicas" $own.replicas "strategy" "RollingUpdate" }}
{{- $_ := set $workload "args" (list "run" (printf "--secure-port=%v" $own.port)) }}
{{- $_ = set $workload "ports" (dict "metrics" $own.port) }}
{{- $_ = set $workload "probe" "port: metrics, scheme: HTTPS" }}
{{- include "berth.workload" $workload }}
