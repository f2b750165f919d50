---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: berth-webhook
  annotations: ${annotations}
webhooks:
- name: ${webhookName}
  admissionReviewVersions: [v1]
  sideEffects: ${sideEffects}
  failurePolicy: ${failurePolicy}
  timeoutSeconds: 10
  rules:
  - {apiGroups: [""], apiVersions: [v1], resources: [pods/resize, pods/dynamic], operations: [UPDATE], scope: Namespaced}
  matchConditions:
  - name: scheduler-name-match
    expression: ${schedulerMatch}
  namespaceSelector:
    matchExpressions: ${namespaceMatch}
  clientConfig:
    ${targetKind}: ${target}
    ${bundle}
