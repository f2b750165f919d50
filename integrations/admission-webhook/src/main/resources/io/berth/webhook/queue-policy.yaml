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
    ${ownerRules}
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
  # The names of custom kinds can be those of built-in ones, such as Volcano's Job.
  - name: kind
    expression: "request.kind.group in ['', 'apps', 'batch', 'scheduling.run.ai'] ? request.kind.kind : 'custom'"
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
  # A workload's status does not count its bound pods, and a tenant can keep them from being ready, so all its pods stand for them.
  # Custom workloads have no common status, and some keep their pods while suspended. Argo labels a Workflow before it starts it.
  - name: running
    expression: >-
      variables.kind == 'Pod' ? variables.before.spec.?nodeName.orValue('') != ''
      && !(variables.before.?status.?phase.orValue('') in ['Succeeded', 'Failed'])
      : variables.kind == 'CronJob' ? has(variables.before.status.active)
      : variables.kind == 'custom' ? request.kind.group != 'argoproj.io' || request.kind.kind != 'Workflow'
      || variables.before.?status.?phase.orValue('') != ''
      : ['replicas', 'terminatingReplicas', 'active', 'terminating', 'currentNumberScheduled']
      .exists(count, variables.before.status[?count].orValue(0) > 0)
  - name: hidesScheduler
    expression: variables.kind == 'custom' && !variables.before.?spec.?template.?spec.?containers.hasValue()
  - name: charged
    expression: >-
      variables.kind != 'PodGroup' && variables.running
      && (variables.namesQueue || variables.hidesScheduler || variables.podSpec.?schedulerName.orValue('') in variables.schedulers)
  validations:
  - expression: >-
      [variables.queueLabel, 'project', 'kai.scheduler/node-pool', 'kai.scheduler/preemptibility', 'priorityClassName',
      'ray.io/priority-class-name'].all(key, variables.oldLabels[?key].orValue('') == variables.newLabels[?key].orValue(''))
      || !variables.charged
    reason: Forbidden
    message: >-
      the labels that give the queue, priority and preemptibility of a bound pod, or of a workload that has pods, cannot be changed;
      first delete the pod, scale its workload to 0 or suspend its Job, or create a custom workload anew
  - expression: >-
      !variables.charged || variables.kind != 'Pod'
      || [variables.oldAnnotations, variables.newAnnotations].all(annotations, annotations.all(key,
      !(key in ['pod-group-name', 'gpu-fraction', 'gpu-fraction-num-devices', 'gpu-memory'] || key.contains('.gpu-memory.'))
      || variables.oldAnnotations[?key].orValue('') == variables.newAnnotations[?key].orValue('')))
    reason: Forbidden
    message: the annotations that give the PodGroup and the GPU fraction of a bound pod cannot be changed; delete the pod instead
  - expression: >-
      variables.kind == 'custom' || !variables.charged || variables.namesQueue || has(variables.before.metadata.deletionTimestamp)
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
