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
    # A pod also gets its queue from the label of its workload.
    - {apiGroups: [""], apiVersions: [v1], resources: [replicationcontrollers], operations: [CREATE, UPDATE]}
    - {apiGroups: [apps], apiVersions: [v1], resources: [deployments, replicasets, statefulsets, daemonsets], operations: [CREATE, UPDATE]}
    - {apiGroups: [batch], apiVersions: [v1], resources: [jobs, cronjobs], operations: [CREATE, UPDATE]}
  variables:
  - {name: queueLabel, expression: ${queueLabel}}
  - {name: schedulers, expression: ${schedulers}}
  - {name: tenants, expression: ${tenants}}
  - {name: extraResources, expression: ${extraResources}}
  - name: gpuNames
    expression: >-
      '^(.*/gpu(-milli)?|nvidia[.]com/(gpu[.]shared|pgpu|mig-([0-9]+c[.])?[0-9]+g[.].*)|gpu[.]intel[.]com/(i915|xe)'
      + '|amd[.]com/(gpu_[pv]f|[sdtqc]px_nps[0-9]))$'
  - name: gpuModels
    expression: >-
      '(?i)^(nvidia|amd)[.]com/(.*[-_.])?'
      + '(tesla|geforce|quadro|titan|[rg]tx|radeon|instinct|a2|[lt]4|(g[abhpv]|tu|ad|mi|[abhklpv])[1-9][0-9])'
  - name: partsOfGpus
    expression: >-
      '(?i)/.*(mem|cores|core$|tiles|monitoring|direct|audio|switch|usb|rdma|sriov|roce|mlnx|hostdev|xilinx|[-_]ib[0-9]*$)'
  - {name: kind, expression: request.kind.kind}
  - {name: before, expression: dyn(oldObject)}
  - {name: after, expression: dyn(object)}
  - name: pod
    expression: >-
      variables.kind == 'Pod' ? variables.after
      : variables.kind == 'CronJob' ? variables.after.spec.jobTemplate.spec.template
      : variables.after.spec.template
  - name: oldPodSpec
    expression: >-
      variables.kind == 'CronJob' ? variables.before.spec.jobTemplate.spec.template.spec
      : variables.before.spec.template.spec
  - {name: hasQueueLabel, expression: "variables.queueLabel in variables.after.metadata.?labels.orValue({})"}
  # A workload that is older than the policy can still be scaled and deleted.
  - name: isChecked
    expression: >-
      request.operation == 'CREATE'
      || (variables.hasQueueLabel && !(variables.queueLabel in variables.before.metadata.?labels.orValue({})))
      || variables.oldPodSpec.?schedulerName.orValue('') != variables.pod.spec.?schedulerName.orValue('')
      || variables.oldPodSpec.?nodeName.orValue('') != variables.pod.spec.?nodeName.orValue('')
  - {name: annotations, expression: "variables.pod.?metadata.?annotations.orValue({})"}
  - {name: inTenantNamespace, expression: request.namespace in variables.tenants}
  - name: namesQueue
    expression: >-
      variables.hasQueueLabel || variables.queueLabel in variables.pod.?metadata.?labels.orValue({})
      || 'pod-group-name' in variables.annotations
      || (variables.kind == 'CronJob' && variables.queueLabel in variables.after.spec.jobTemplate.?metadata.?labels.orValue({}))
  # An extended resource must be in the limits. A pod does not show what its claims ask for, so each claim counts.
  - name: asksForGpus
    expression: >-
      size(variables.pod.spec.?resourceClaims.orValue([])) > 0
      || variables.annotations.exists(key, key in ['gpu-fraction', 'gpu-memory'] || key.contains('.gpu-memory.'))
      || [variables.pod.spec.containers, variables.pod.spec.?initContainers.orValue([])].exists(containers, containers.exists(container,
      container.?resources.?limits.orValue({}).exists(name,
      (name.matches(variables.gpuNames) || name in variables.extraResources || name.startsWith('deviceclass.resource.kubernetes.io/')
      || (name.matches(variables.gpuModels) && !name.matches(variables.partsOfGpus)))
      && string(container.resources.limits[name]) != '0')))
  - name: isSystemPod
    expression: >-
      variables.pod.spec.?priorityClassName.orValue('') in ['system-cluster-critical', 'system-node-critical']
      || variables.kind == 'DaemonSet'
      || variables.after.metadata.?ownerReferences.orValue([]).exists(owner,
      owner.?controller.orValue(false) && owner.kind == 'DaemonSet' && owner.apiVersion == 'apps/v1')
  - name: needsBerth
    expression: >-
      variables.isChecked && (variables.inTenantNamespace ? variables.namesQueue || variables.asksForGpus
      : variables.namesQueue && (variables.asksForGpus || !variables.isSystemPod))
  - name: why
    expression: >-
      variables.namesQueue ? 'a pod that names a queue' : 'a pod that asks for GPUs in namespace ' + request.namespace
  - name: inTemplate
    expression: "variables.kind == 'Pod' ? '' : ' in the pod template'"
  validations:
  - expression: "!variables.needsBerth || variables.pod.spec.?schedulerName.orValue('') in variables.schedulers"
    reason: Forbidden
    messageExpression: >-
      variables.why + ' must be placed by Berth; set spec.schedulerName to ' + variables.schedulers.join(' or ') + variables.inTemplate
  - expression: "!variables.needsBerth || variables.pod.spec.?nodeName.orValue('') == ''"
    reason: Forbidden
    messageExpression: "variables.why + ' must be placed by Berth; replace spec.nodeName by a nodeSelector' + variables.inTemplate"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: berth-queue-scheduler
spec:
  policyName: berth-queue-scheduler
  validationActions: [Deny]
