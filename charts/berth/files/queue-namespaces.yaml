---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: berth-queue-namespaces
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    # An object of any kind can own pods.
    - {apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], operations: [CREATE, UPDATE], scope: Namespaced}
    - {apiGroups: [""], apiVersions: [v1], resources: [pods/dynamic], operations: [UPDATE]}
  variables:
  - {name: queueLabel, expression: ${queueLabel}}
  - {name: allowed, expression: ${allowed}}
  - {name: isPodGroup, expression: "request.kind.group == 'scheduling.run.ai' && request.kind.kind == 'PodGroup'"}
  - {name: isPod, expression: "request.kind.group == '' && request.kind.kind == 'Pod'"}
  # Many objects have the label project for other reasons.
  - {name: readsProject, expression: "variables.isPod || request.kind.group in ['apps', 'batch']"}
  - {name: versions, expression: "oldObject == null ? [dyn(object)] : [dyn(object), dyn(oldObject)]"}
  # The queues that the new version names, and those of the old one.
  - name: named
    expression: >-
      variables.versions.map(version, [
      string(version.metadata.?labels[?variables.queueLabel].orValue('')),
      variables.readsProject ? string(version.metadata.?labels[?'project'].orValue('')) : '',
      variables.isPodGroup ? string(version.?spec.?queue.orValue('')) : '',
      variables.isPod ? string(version.metadata.?labels[?'project'].orValue('')) + '-'
      + string(version.metadata.?labels[?'kai.scheduler/node-pool'].orValue('')) : ''])
  - name: refused
    expression: >-
      variables.named[0].filter(queue, queue in variables.allowed && !(request.namespace in variables.allowed[queue])
      && !(size(variables.named) > 1 && queue in variables.named[1]))
  validations:
  - expression: size(variables.refused) == 0
    reason: Forbidden
    messageExpression: >-
      'queue ' + string(variables.refused[0]) + ' cannot be used in namespace ' + request.namespace + '; name another queue'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: berth-queue-namespaces
spec:
  policyName: berth-queue-namespaces
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions: ${namespaceMatch}
