{{- if include "berth.hasWebhook" . }}
{{- $own := .Values.webhook }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "berth.clusterMetadata" (list . "webhook") }}
rules:
  - {apiGroups: [""], resources: [pods, replicationcontrollers], verbs: [list, watch]}
  - {apiGroups: [apps], resources: [deployments, replicasets, statefulsets, daemonsets], verbs: [list, watch]}
  - {apiGroups: [batch], resources: [jobs, cronjobs], verbs: [list, watch]}
  - {apiGroups: [scheduling.k8s.io], resources: [priorityclasses], verbs: [list, watch]}
  - {apiGroups: [scheduling.run.ai], resources: [queues, podgroups], verbs: [list, watch]}
  - {apiGroups: [kai.scheduler], resources: [configs], resourceNames: [kai-config], verbs: [list, watch]}
  {{- include "berth.ownerRules" . }}
---
{{- $args := list "webhook" (printf "--port=%v" $own.port) (printf "--probe-port=%v" $own.probePort) }}
{{- $args = append $args (print "--failure-policy=" $own.failurePolicy) }}
{{- range $own.onlyNamespaces }}{{ $args = append $args (print "--only-namespace=" .) }}{{ end }}
{{- range $own.excludeNamespaces }}{{ $args = append $args (print "--exclude-namespace=" .) }}{{ end }}
{{- $workload := dict "root" . "component" "webhook" "replicas" $own.replicas "strategy" "RollingUpdate" "args" $args }}
{{- if $own.ledger }}
  {{- $_ := mergeOverwrite $workload (dict "replicas" 1 "strategy" "Recreate" "args" (append $args "--ledger")) }}
{{- end }}
{{- $_ := set $workload "ports" (dict "https" $own.port "metrics" $own.probePort) }}
{{- $_ = set $workload "probe" "port: metrics, scheme: HTTP" }}
{{- include "berth.workload" $workload }}
{{- end }}
