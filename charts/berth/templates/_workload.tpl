{{/*
The account, Deployment and budget of a component. Takes a dictionary with root, component, replicas, args, ports, probe (port and
scheme), and optionally files: the texts of further files beside config.yaml, by their names without ".yaml".
*/}}
{{- define "berth.workload" -}}
{{- $root := .root }}
{{- $all := $root.Values }}
{{- $own := get $all .component }}
{{- $id := list $root .component }}
{{- $name := printf "%s-%s" (include "berth.name" $root) .component }}
apiVersion: v1
kind: ServiceAccount
{{ include "berth.metadata" $id }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
{{ include "berth.clusterMetadata" $id }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote $root.Release.Namespace }}}
---
apiVersion: apps/v1
kind: Deployment
{{ include "berth.metadata" $id }}
spec:
  replicas: {{ .replicas }}
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{ include "berth.selector" $id }}
  template:
    metadata:
      labels: {{ merge (include "berth.selector" $id | fromJson) $own.podLabels | toJson }}
      annotations:
        {{- range $key, $value := omit $own.podAnnotations "berth.io/config" "berth.io/rights" }}
        {{ quote $key }}: {{ toJson $value }}
        {{- end }}
        {{- if eq .component "scheduler" }}
        berth.io/rights: {{ include "berth.rights" $root | quote }}
        {{- end }}
        {{- range $file, $text := .files }}
        berth.io/{{ $file }}: {{ quote $text }}
        {{- end }}
        {{- /* In the pod itself, so that an upgrade neither changes nor deletes the configuration of the old replicas. */}}
        berth.io/config: |
          {{- include "berth.config" $root | nindent 10 }}
    spec:
      schedulerName: {{ include "berth.podSchedulerName" $root | quote }}
      serviceAccountName: {{ $name }}
      priorityClassName: {{ $all.priorityClass.existingName | default (printf "%s-critical" (include "berth.name" $root)) | quote }}
      securityContext: {{ toJson $all.podSecurityContext }}
      {{- with $all.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- range $field := list "nodeSelector" "tolerations" "affinity" }}
      {{- with get $own $field }}
      {{ $field }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- with $own.spreadOver }}
      topologySpreadConstraints:
        {{- range . }}
        - topologyKey: {{ quote . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ include "berth.selector" $id }}
          matchLabelKeys: [pod-template-hash]
        {{- end }}
      {{- end }}
      containers:
        - name: {{ .component }}
          {{- with $all.image }}
          image: "{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $root.Chart.AppVersion }}{{ end }}"
          imagePullPolicy: {{ .pullPolicy }}
          {{- with .command }}
          command: {{ toJson . }}
          {{- end }}
          {{- end }}
          args:
            {{- range .args }}
            - {{ quote . }}
            {{- end }}
            - --config=/etc/berth/config/config.yaml
            - --address=0.0.0.0
            - --tls-cert-file=/etc/berth/tls/tls.crt
            - --tls-key-file=/etc/berth/tls/tls.key
            - --logging-format={{ $all.log.format }}
            {{- range $all.log.levels }}
            - --log-level={{ . }}
            {{- end }}
            {{- range $gate, $on := $all.featureGates }}
            - --feature-gates={{ $gate }}={{ $on }}
            {{- end }}
            {{- range $own.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env: {{ prepend $own.extraEnv (dict "name" "JAVA_TOOL_OPTIONS" "value" $own.javaOptions) | toJson }}
          ports:
            {{- range $port, $number := .ports }}
            - {name: {{ $port }}, containerPort: {{ $number }}}
            {{- end }}
          startupProbe:
            httpGet: {path: /livez, {{ .probe }}}
            periodSeconds: 2
            timeoutSeconds: 15
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /livez, {{ .probe }}}
            periodSeconds: 20
            timeoutSeconds: 15 # /livez waits 10 s for the scheduler's thread
          readinessProbe:
            httpGet: {path: /readyz, {{ .probe }}}
            periodSeconds: 5
            timeoutSeconds: 5
          {{- if eq .component "webhook" }}
          lifecycle:
            preStop: {sleep: {seconds: 5}} # until the pod has left the Service
          {{- end }}
          resources: {{ toJson $own.resources }}
          securityContext: {{ toJson $all.securityContext }}
          volumeMounts:
            - {name: config, mountPath: /etc/berth/config, readOnly: true}
            - {name: tls, mountPath: /etc/berth/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- range $own.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: config
          downwardAPI:
            items:
              {{- range $file := prepend (.files | default dict | keys | sortAlpha) "config" }}
              - {path: {{ $file }}.yaml, fieldRef: {fieldPath: "metadata.annotations['berth.io/{{ $file }}']"}}
              {{- end }}
        - {name: tls, secret: {secretName: {{ include "berth.tlsSecret" $root }}}}
        - {name: tmp, emptyDir: {}}
        {{- range $own.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- if gt (int .replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "berth.metadata" $id }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{ include "berth.selector" $id }}
{{- end }}
---
apiVersion: v1
kind: Service
{{ include "berth.metadata" $id }}
    app.kubernetes.io/component: {{ .component }}
spec:
  selector: {{ include "berth.selector" $id }}
  {{- if eq .component "webhook" }}
  sessionAffinity: ClientIP # an API server's reviews meet in one replica's ledger
  {{- end }}
  ports:
    {{- range $port, $number := .ports }}
    - {name: {{ $port }}, port: {{ $number }}, targetPort: {{ $port }}}
    {{- end }}
{{- end }}
