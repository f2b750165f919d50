{{- $id := list . "scheduler" }}
{{- $own := .Values.scheduler }}
{{- $lease := (include "berth.config" . | fromYaml).leaderElection }}
{{- /* Replicas of earlier revisions keep their rights for as long as an upgrade finds them, since the new ones may never get ready. */}}
{{- $rights := include "berth.rights" . | splitList "," }}
{{- range (lookup "apps/v1" "ReplicaSet" .Release.Namespace "").items }}
  {{- $account := dig "serviceAccountName" "" .spec.template.spec }}
  {{- $isScheduler := eq $account (printf "%s-scheduler" (include "berth.name" $)) }}
  {{- if and .spec.replicas $isScheduler }}
    {{- $rights = dig "metadata" "annotations" "berth.io/rights" "" .spec.template | splitList "," | concat $rights }}
  {{- end }}
{{- end }}
{{- /* Helm forgets each file that an upgrade does not pass again. */}}
{{- if and (has "QueueCapacity" $rights) (not (include "berth.hasQueues" .)) (ne (toString .Values.gpuCluster) "false") }}
  {{- $why := "the running scheduler has queues, and these values have none, so its limits and gangs would be ignored" }}
  {{- fail (print $why "; pass each values file of the installation again, or set gpuCluster to false to turn queues off") }}
{{- end }}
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
  {{- range .for }}{{ $needed = or $needed (has . $rights) }}{{ end }}
  {{- range $needed | ternary .rules list }}
  - {{ toJson . }}
  {{- end }}
{{- end }}
{{- if has "QueueCapacity" $rights }}{{ include "berth.ownerRules" . }}{{ end }}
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
{{- if or (has "QueueCapacity" $rights) (has "OPSche" $rights) }}
{{- $state := printf "%s-state" $lease.resourceName }}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ quote $state }}], verbs: [get, update]}
---
# The leader stores its state here for the next one. Upgrades leave the content as it is.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote $state }}
  namespace: {{ quote $lease.resourceNamespace }}
  labels:
    {{- include "berth.labels" . | nindent 4 }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "berth.clusterMetadata" (list . "lease") }}
  namespace: {{ quote $lease.resourceNamespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "berth.name" . }}-lease}
subjects:
  - {kind: ServiceAccount, name: {{ include "berth.name" . }}-scheduler, namespace: {{ quote .Release.Namespace }}}
{{- if dig "flowSchemas" true $own }}
{{- $account := dict "name" (printf "%s-scheduler" (include "berth.name" .)) "namespace" .Release.Namespace }}
---
# The API server gives kube-scheduler these two priority levels. Other service accounts share workload-low.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
{{ include "berth.clusterMetadata" (list . "lease") }}
spec:
  priorityLevelConfiguration: {name: leader-election}
  matchingPrecedence: 200
  distinguisherMethod: {type: ByUser}
  rules:
    - subjects: [{kind: ServiceAccount, serviceAccount: {{ toJson $account }}}]
      resourceRules:
        - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update], namespaces: [{{ quote $lease.resourceNamespace }}]}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
{{ include "berth.clusterMetadata" $id }}
spec:
  priorityLevelConfiguration: {name: workload-high}
  matchingPrecedence: 800
  distinguisherMethod: {type: ByNamespace}
  rules:
    - subjects: [{kind: ServiceAccount, serviceAccount: {{ toJson $account }}}]
      resourceRules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"], namespaces: ["*"], clusterScope: true}]
      nonResourceRules: [{nonResourceURLs: ["*"], verbs: ["*"]}]
{{- end }}
---
{{- $workload := dict "root" . "component" "scheduler" "replicas" $own.replicas }}
{{- $_ := set $workload "args" (list "run" (printf "--secure-port=%v" $own.port)) }}
{{- $_ = set $workload "ports" (dict "metrics" $own.port) }}
{{- $_ = set $workload "probe" "port: metrics, scheme: HTTPS" }}
{{- include "berth.workload" $workload }}
