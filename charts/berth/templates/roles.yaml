{{- range .Files.Get "files/roles.yaml" | fromYamlArray }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "berth.clusterMetadata" (list $ .name) }}
rules:
  {{- range .rules }}
  - {{ toJson . }}
  {{- end }}
  {{- if eq .name "dump" }}{{ include "berth.ownerRules" $ }}{{ end }}
{{- end }}
