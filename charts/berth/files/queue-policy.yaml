---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: berth-queue-stays
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods, pods/dynamic, replicationcontrollers], operations: [UPDATE]}
    - {apiGroups: [apps], apiVersions: [v1], resources: [deployments, replicasets, statefulsets, daemonsets], operations: [UPDATE]}
    - {apiGroups: [batch], apiVersions: [v1], resources: [jobs, cronjobs], operations: [UPDATE]}
    - {apiGroups: [scheduling.run.ai], apiVersions: ["*"], resources: [podgroups], operations: [UPDATE]}
  matchConditions:
  - name: not-kai-pod-grouper
    expression: request.userInfo.username != 'system:serviceaccount:kai-scheduler:pod-grouper'
  # A controller that cannot release or adopt a pod stops its whole workload. The scheduler keeps such a pod in its queue.
  - name: not-a-built-in-controller
    expression: >-
      request.userInfo.username != 'system:kube-controller-manager'
      && !request.userInfo.username.startsWith('system:serviceaccount:kube-system:')
  variables:
  - {name: queueLabel, expression: ${queueLabel}}
  - {name: kind, expression: request.kind.kind}
  - {name: before, expression: dyn(oldObject)}
  - {name: after, expression: dyn(object)}
  - {name: oldLabels, expression: "variables.before.metadata.?labels.orValue({})"}
  - {name: newLabels, expression: "variables.after.metadata.?labels.orValue({})"}
  - {name: oldAnnotations, expression: "variables.before.metadata.?annotations.orValue({})"}
  - {name: newAnnotations, expression: "variables.after.metadata.?annotations.orValue({})"}
  - name: namesQueue
    expression: variables.queueLabel in variables.oldLabels || 'pod-group-name' in variables.oldAnnotations
  - name: podSpec
    expression: >-
      variables.kind == 'Pod' ? variables.before.spec
      : variables.kind == 'CronJob' ? variables.before.spec.jobTemplate.spec.template.spec
      : variables.before.spec.template.spec
  - {name: schedulers, expression: ${schedulers}}
  # A workload's status does not count its bound pods, so ready ones stand for them.
  - name: running
    expression: >-
      variables.kind == 'Pod' ? variables.before.spec.?nodeName.orValue('') != ''
      && !(variables.before.?status.?phase.orValue('') in ['Succeeded', 'Failed'])
      : variables.kind == 'CronJob' ? has(variables.before.status.active)
      : variables.kind == 'Job' ? variables.before.status.?ready.orValue(0) > 0
      : variables.kind == 'DaemonSet' ? variables.before.status.?numberReady.orValue(0) > 0
      : variables.before.status.?readyReplicas.orValue(0) > 0
  - name: charged
    expression: >-
      variables.kind != 'PodGroup' && variables.running
      && (variables.namesQueue || variables.podSpec.?schedulerName.orValue('') in variables.schedulers)
  validations:
  - expression: >-
      !variables.charged
      || [variables.queueLabel, 'project', 'kai.scheduler/node-pool', 'kai.scheduler/preemptibility', 'priorityClassName']
      .all(key, variables.oldLabels[?key].orValue('') == variables.newLabels[?key].orValue(''))
    reason: Forbidden
    message: >-
      the labels that give the queue, priority and preemptibility of a bound pod cannot be changed;
      delete the pod or scale its workload to 0 first
  - expression: >-
      !variables.charged || variables.kind != 'Pod'
      || [variables.oldAnnotations, variables.newAnnotations].all(annotations, annotations.all(key,
      !(key in ['pod-group-name', 'gpu-fraction', 'gpu-fraction-num-devices', 'gpu-memory'] || key.contains('.gpu-memory.'))
      || variables.oldAnnotations[?key].orValue('') == variables.newAnnotations[?key].orValue('')))
    reason: Forbidden
    message: the annotations that give the PodGroup and the GPU fraction of a bound pod cannot be changed; delete the pod instead
  - expression: >-
      !variables.charged || variables.namesQueue || has(variables.before.metadata.deletionTimestamp)
      || variables.before.metadata.?ownerReferences.orValue([]).map(owner, [owner.apiVersion, owner.kind, owner.name, owner.uid])
      == variables.after.metadata.?ownerReferences.orValue([]).map(owner, [owner.apiVersion, owner.kind, owner.name, owner.uid])
    reason: Forbidden
    message: the owner of a bound pod gives its queue and cannot be changed; delete the pod instead
  - expression: >-
      variables.kind != 'PodGroup' || variables.before.spec.?queue.orValue('') == ''
      || variables.before.spec.queue == variables.after.spec.?queue.orValue('')
    reason: Forbidden
    message: the queue of a PodGroup cannot be changed; create another PodGroup
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: berth-queue-stays
spec:
  policyName: berth-queue-stays
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchExpressions: ${namespaceMatch}
