---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: berth-queue-scheduler
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}
  variables:
  - {name: queueLabel, expression: ${queueLabel}}
  - {name: schedulers, expression: ${schedulers}}
  - {name: tenants, expression: ${tenants}}
  - {name: pod, expression: dyn(object)}
  - {name: annotations, expression: "variables.pod.metadata.?annotations.orValue({})"}
  - {name: inTenantNamespace, expression: request.namespace in variables.tenants}
  - name: namesQueue
    expression: variables.queueLabel in variables.pod.metadata.?labels.orValue({}) || 'pod-group-name' in variables.annotations
  # An extended resource must be in the limits. A pod does not show what its claims ask for, so each claim counts.
  - name: asksForGpus
    expression: >-
      size(variables.pod.spec.?resourceClaims.orValue([])) > 0
      || variables.annotations.exists(key, key in ['gpu-fraction', 'gpu-memory'] || key.contains('.gpu-memory.'))
      || [variables.pod.spec.containers, variables.pod.spec.?initContainers.orValue([])].exists(containers, containers.exists(container,
      container.?resources.?limits.orValue({}).exists(name,
      (name.endsWith('/gpu') || name.startsWith('nvidia.com/mig-') || name.startsWith('deviceclass.resource.kubernetes.io/'))
      && string(container.resources.limits[name]) != '0')))
  - name: isSystemPod
    expression: >-
      variables.pod.spec.?priority.orValue(0) >= 2000000000
      || variables.pod.metadata.?ownerReferences.orValue([]).exists(owner,
      owner.?controller.orValue(false) && owner.kind == 'DaemonSet' && owner.apiVersion == 'apps/v1')
  - name: needsBerth
    expression: >-
      variables.inTenantNamespace ? variables.namesQueue || variables.asksForGpus
      : variables.namesQueue && (variables.asksForGpus || !variables.isSystemPod)
  - name: why
    expression: >-
      variables.namesQueue ? 'a pod that names a queue' : 'a pod that asks for GPUs in namespace ' + request.namespace
  validations:
  - expression: "!variables.needsBerth || variables.pod.spec.?schedulerName.orValue('') in variables.schedulers"
    reason: Forbidden
    messageExpression: "variables.why + ' must be placed by Berth; set spec.schedulerName to ' + variables.schedulers.join(' or ')"
  - expression: "!variables.needsBerth || variables.pod.spec.?nodeName.orValue('') == ''"
    reason: Forbidden
    messageExpression: "variables.why + ' must be placed by Berth; replace spec.nodeName by a nodeSelector'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: berth-queue-scheduler
spec:
  policyName: berth-queue-scheduler
  validationActions: [Deny]
