---
apiVersion: v1
kind: Secret
metadata:
  name: berth-webhook-tls
  namespace: ${namespace}
type: kubernetes.io/tls
data:
  tls.crt: ${certificate}
  tls.key: ${key}
