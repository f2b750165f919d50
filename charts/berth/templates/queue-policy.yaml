{{- /* The first two files are those of berth webhook manifests. The placeholders take CEL expressions, quoted for YAML. */}}
{{- $required := .Values.queues.requireScheduler | default dict }}
{{- if and (include "berth.hasQueues" .) (or .Values.queues.policy .Values.queues.namespaces $required.enabled $required.namespaces) }}
{{- $text := .Files.Get "files/queue-policy.yaml" | replace "${namespaceMatch}" (include "berth.namespaceMatch" .) }}
{{- $owners := list }}
{{- range .Values.queues.ownerKinds }}
  {{- $owners = append $owners (printf `- {apiGroups: [%q], apiVersions: ["*"], resources: [%q], operations: [UPDATE]}` .apiGroup .resource) }}
{{- end }}
{{- $text = replace "${ownerRules}" (join "\n    " $owners) $text }}
{{- with .Values.queues.namespaces }}
  {{- $text = print $text ($.Files.Get "files/queue-namespaces.yaml" | replace "${allowed}" (toJson . | quote)) }}
  {{- $text = replace "${namespaceMatch}" "[{key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system]}]" $text }}
{{- end }}
{{- if or $required.enabled $required.namespaces }}
  {{- $tenants := $required.namespaces | default list | toJson | quote }}
  {{- $text = print $text (.Files.Get "files/queue-scheduler.yaml" | replace "${tenants}" $tenants) }}
  {{- $known := list "aws.amazon.com/neuron" "google.com/tpu" "habana.ai/gaudi" "huawei.com/Ascend310" "huawei.com/Ascend310P" "huawei.com/Ascend910" }}
  {{- $extra := include "berth.plugins" . | fromJson | dig "QueueCapacity.extraResources" $known | toJson | quote }}
  {{- $text = replace "${extraResources}" $extra $text }}
{{- end }}
{{- $label := get (include "berth.plugins" . | fromJson) "QueueCapacity.queueLabel" | default "kai.scheduler/queue" }}
{{- $text = replace "${queueLabel}" (quote $label | quote) $text | replace "${schedulers}" (include "berth.schedulerNames" . | quote) }}
{{ replace ": berth-queue-" (printf ": %s-queue-" (include "berth.name" .)) $text }}
{{- end }}
