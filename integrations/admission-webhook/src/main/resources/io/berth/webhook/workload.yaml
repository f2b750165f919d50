---
apiVersion: v1
kind: ConfigMap
metadata:
  name: berth-webhook
  namespace: ${namespace}
data: ${files}
---
apiVersion: v1
kind: Service
metadata:
  name: berth-webhook
  namespace: ${namespace}
spec:
  selector: {app.kubernetes.io/name: berth-webhook}
  sessionAffinity: ClientIP # an API server's reviews meet in one replica's ledger
  ports:
  - {name: https, port: 443, targetPort: https}
  - {name: metrics, port: 8081, targetPort: probes}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: berth-webhook
value: 1000000000
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: berth-webhook
  namespace: ${namespace}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: berth-webhook}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: berth-webhook
  namespace: ${namespace}
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
  selector:
    matchLabels: {app.kubernetes.io/name: berth-webhook}
  template:
    metadata:
      labels: {app.kubernetes.io/name: berth-webhook}
      annotations: {checksum/config: ${checksum}}
    spec:
      serviceAccountName: berth-webhook
      priorityClassName: berth-webhook
      topologySpreadConstraints:
      - topologyKey: kubernetes.io/hostname
        maxSkew: 1
        whenUnsatisfiable: ScheduleAnyway
        labelSelector:
          matchLabels: {app.kubernetes.io/name: berth-webhook}
        matchLabelKeys: [pod-template-hash]
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: webhook
        image: ${image}
        args: ${arguments}
        env:
        - name: JAVA_TOOL_OPTIONS # less inlining ends the warm-up sooner
          value: -Xmx512m -XX:+UseG1GC -XX:+ExitOnOutOfMemoryError -Xms512m -XX:+UseTransparentHugePages -XX:FreqInlineSize=100
        ports:
        - {name: https, containerPort: 9443}
        - {name: probes, containerPort: 8081}
        startupProbe: {httpGet: {path: /livez, port: probes}, periodSeconds: 2, failureThreshold: 60}
        livenessProbe: {httpGet: {path: /livez, port: probes}, timeoutSeconds: 5}
        readinessProbe: {httpGet: {path: /readyz, port: probes}, periodSeconds: 2, timeoutSeconds: 2}
        lifecycle:
          preStop: {sleep: {seconds: 5}} # until the pod has left the Service
        resources:
          requests: {cpu: 250m, memory: 768Mi}
          limits: {memory: 1Gi}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: tls, mountPath: /etc/berth/tls, readOnly: true}
        - {name: config, mountPath: /etc/berth/config, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - {name: tls, secret: {secretName: berth-webhook-tls}}
      - {name: config, configMap: {name: berth-webhook}}
      - {name: tmp, emptyDir: {}}
