# The pods that operators create for their custom objects. docs/reference/simulation.md describes the format.
# The annotations berth.io/... of the overlays are internal; OperatorPods, OperatorReactions, CustomWorkloads and WorkloadGangs explain them.
# gangMinimum is the scheduler's reading of a spec. The format `inferred` needs all waves at once, since the first waits for their room.
rules:
# Operators that leave running pods alone when their template changes have the strategy Recreate, which is what their users do.
- group: ray.io
  versions: [v1, v1alpha1]
  kind: RayCluster
  inactive: &ray-inactive |
    spec.?managedBy.orValue('') == 'kueue.x-k8s.io/multikueue' ? 'MultiKueue runs it in another cluster'
      : spec.?suspend.orValue(false) || spec.?idleSuspend.orValue(false) ? 'the object is suspended' : ''
  vars: "{'cluster': spec, 'name': metadata.name, 'strategy': {'type': 'Recreate'}}"
  guesses:
  - &ray-guesses |
    cel.bind(tolerance, vars.cluster.?gcsFaultToleranceOptions.orValue({}), [
      has(vars.cluster.idleTerminationOptions) ? 'idleTerminationOptions is not simulated, so its pods stay' : '',
      tolerance.?activePassiveHeadOptions.enabled.orValue(false) ? 'activePassiveHeadOptions is not simulated, so it has no standby head' : '',
      tolerance.?backend.orValue('') == 'rocksdb' ? 'the backend rocksdb is not simulated, so its head lacks that volume' : '',
      vars.cluster.?historyServerOptions.collectorOptions.hasValue() ? 'collectorOptions is not simulated, so new pods lack that container' : '',
      vars.cluster.?workerGroupSpecs.orValue([]).exists(group, size(group.?scaleStrategy.workersToDelete.orValue([])) > 0)
        ? 'workersToDelete is not simulated, so those pods stay' : ''])
  pods:
  - &ray-head
    forEach: "size(vars.cluster) == 0 ? [] : ['head']"
    name: item
    # KubeRay writes the PodGroup of scheduler-plugins only for a cluster with this label.
    minimum: "format == 'scheduler-plugins' && !metadata.?labels['ray.io/gang-scheduling-enabled'].hasValue() ? 0 : 1"
    labels: "{'ray.io/cluster': vars.name, 'ray.io/node-type': 'head'}"
    strategy: vars.strategy
    template: vars.cluster.headGroupSpec.template
    overlays:
    - |
      !vars.cluster.?enableInTreeAutoscaling.orValue(false) ? {} : {'spec': {'containers': [{
        'name': 'autoscaler', 'image': vars.cluster.headGroupSpec.template.spec.containers[0].image,
        'resources': vars.cluster.?autoscalerOptions.resources.orValue({'limits': {'cpu': '500m', 'memory': '512Mi'}})}]}}
    - "{'metadata': {?'labels': vars.cluster.headGroupSpec.?labels}}"
    - "vars.?headEnds.orValue(false) ? {'metadata': {'annotations': {'berth.io/ends-with-job': 'true'}}} : {}"
    - "spec.?submissionMode.orValue('') == 'SidecarMode' ? vars.submitter : {}"
    - |
      !('finished' in vars) ? {} : {'metadata': {'annotations':
        {'berth.io/loss-not-simulated': 'has lost its head, and that pod is replaced, but the real job fails or starts again'}}}
    - &ray-upgrade |
      !('rollingUpdate' in vars.strategy) ? {} : {'metadata': {'annotations': {'berth.io/rollout-not-simulated':
        'its upgrade is simulated pod by pod, but KubeRay deletes the old cluster only when the whole new one serves'}}}
    - &ray-recreation |
      vars.cluster.?upgradeStrategy.type.orValue('') != 'Recreate' ? {} : {'metadata': {'annotations': {'berth.io/rollout-not-simulated':
        'only its changed groups are created again, but with the upgradeStrategy Recreate, KubeRay deletes all its pods'}}}
  - &ray-workers
    forEach: vars.cluster.?workerGroupSpecs.orValue([])
    name: item.groupName + '-worker'
    replicas: |
      item.?suspend.orValue(false) || vars.?workersAreDeleted.orValue(false) ? 0 : item.?numOfHosts.orValue(1)
        * math.least(item.?maxReplicas.orValue(2147483647), math.greatest(item.?minReplicas.orValue(0), item.?replicas.orValue(0)))
    # KubeRay's own PodGroups count all replicas, except for Volcano's with autoscaling.
    minimum: |
      format == 'scheduler-plugins' ? (metadata.?labels['ray.io/gang-scheduling-enabled'].hasValue() ? 2147483647 : 0)
        : format == 'volcano' && !vars.cluster.?enableInTreeAutoscaling.orValue(false) ? 2147483647
        : gangMinimum('RayCluster', vars.cluster, 'group ' + item.groupName)
    labels: "{'ray.io/cluster': vars.name, 'ray.io/node-type': 'worker', 'ray.io/group': item.groupName}"
    strategy: vars.strategy
    autoscaled: "!('replicas' in item) || vars.?generated.orValue(false) && vars.cluster.?enableInTreeAutoscaling.orValue(false)"
    template: item.template
    overlays:
    - "{'metadata': {?'labels': item.?labels}}"
    - "vars.?workersEnd.orValue(false) ? {'metadata': {'annotations': {'berth.io/ends-with-job': 'true'}}} : {}"
    - *ray-upgrade
    - *ray-recreation
    - |
      item.?numOfHosts.orValue(1) < 2 ? {} : {'metadata': {'annotations': {'berth.io/ray-hosts': string(item.numOfHosts),
        'berth.io/loss-not-simulated': 'has lost a host, and only that pod is replaced, but KubeRay replaces all hosts of its replica'}}}
- group: ray.io
  versions: [v1, v1alpha1]
  kind: RayJob
  inactive: |
    spec.?managedBy.orValue('') == 'kueue.x-k8s.io/multikueue' ? 'MultiKueue runs it in another cluster'
      : spec.?suspend.orValue(false) ? 'the object is suspended'
      : status.?jobDeploymentStatus.orValue('') == 'ValidationFailed' ? 'KubeRay has refused the job'
      : vars.clusterIsDeleted ? 'the job has finished' : ''
  guesses:
  - *ray-guesses
  - &deadline |
    has(spec.activeDeadlineSeconds) && !vars.?finished.orValue(false) ? 'activeDeadlineSeconds is not simulated, so its pods stay' : ''
  - |
    has(spec.preRunningDeadlineSeconds) && !has(status.jobStatus) && !vars.finished
      ? 'preRunningDeadlineSeconds is not simulated, so its pods stay' : ''
  # The three ways to delete pods at the job's end become one list of rules. A rule without a condition applies to every end.
  vars: |
    cel.bind(finished, status.?jobDeploymentStatus.orValue('') in ['Complete', 'Failed', 'ValidationFailed'],
    cel.bind(rules, !has(spec.deletionStrategy) ? (spec.?shutdownAfterJobFinishes.orValue(false) ? [dyn({'policy': 'DeleteCluster'})] : [])
      : spec.deletionStrategy.?deletionRules.orValue([
        {'policy': spec.deletionStrategy.?onSuccess.policy.orValue('DeleteNone'), 'condition': {'jobStatus': 'SUCCEEDED'}},
        {'policy': spec.deletionStrategy.?onFailure.policy.orValue('DeleteNone'), 'condition': {'jobStatus': 'FAILED'}}]),
    cel.bind(applied, rules.filter(rule, finished && ['jobStatus', 'jobDeploymentStatus']
      .all(key, rule.?condition[key].optMap(value, value == status[?key].orValue('')).orValue(true))).map(rule, rule.policy),
    cel.bind(expected, rules.filter(rule, !finished && !rule.?condition.jobDeploymentStatus.hasValue()
      && rule.?condition.jobStatus.orValue('SUCCEEDED') == 'SUCCEEDED').map(rule, rule.policy),
    {'cluster': size(spec.?clusterSelector.orValue({})) > 0 ? {} : spec.rayClusterSpec, 'generated': true,
      'name': status.?rayClusterName.orValue(metadata.name), 'strategy': {'type': 'Recreate'}, 'finished': finished,
      'clusterIsDeleted': 'DeleteCluster' in applied || 'DeleteSelf' in applied, 'workersAreDeleted': 'DeleteWorkers' in applied,
      'headEnds': 'DeleteCluster' in expected || 'DeleteSelf' in expected, 'workersEnd': expected.exists(policy, policy != 'DeleteNone'),
      'submitter': {'spec': {'containers': [{'name': 'ray-job-submitter',
        'image': spec.?rayClusterSpec.headGroupSpec.template.spec.containers[0].image.orValue('ray'),
        'resources': {'requests': {'cpu': '500m', 'memory': '200Mi'}, 'limits': {'cpu': '1', 'memory': '1Gi'}}}]}}}))))
  pods:
  - *ray-head
  - *ray-workers
  - name: "'submitter'"
    replicas: "spec.?submissionMode.orValue('K8sJobMode') == 'K8sJobMode' && !vars.finished ? 1 : 0"
    labels: "{'job-name': metadata.name}"
    strategy: vars.strategy
    template: spec.?submitterPodTemplate.orValue(vars.submitter)
    overlays:
    - "{'metadata': {'labels': {'ray.io/originated-from-crd': 'RayJob', 'ray.io/originated-from-cr-name': metadata.name}}}"
    - "{'spec': {'restartPolicy': spec.?submitterPodTemplate.spec.restartPolicy.orValue('Never')}}"
# An upgrade starts a second cluster beside the first.
- group: ray.io
  versions: [v1, v1alpha1]
  kind: RayService
  inactive: *ray-inactive
  guesses: [*ray-guesses]
  vars: |
    {'cluster': spec.rayClusterConfig, 'generated': true, 'name': status.?activeServiceStatus.rayClusterName.orValue(metadata.name),
      'strategy': spec.?upgradeStrategy.type.orValue('') == 'None' ? dyn({'type': 'Recreate'}) : {'rollingUpdate': {'maxUnavailable': 0,
        'maxSurge': string(dyn(spec.?upgradeStrategy.clusterUpgradeOptions.maxSurgePercent.orValue(100))) + '%'}}}
  pods: [*ray-head, *ray-workers]
- group: kubeflow.org
  versions: [v1]
  kind: PyTorchJob
  inactive: &training-inactive |
    spec.?runPolicy.managedBy.orValue('') == 'kueue.x-k8s.io/multikueue' ? 'MultiKueue runs it in another cluster'
      : spec.?runPolicy.suspend.orValue(false) ? 'the object is suspended'
      : status.?conditions.orValue([]).exists(c, c.type in ['Succeeded', 'Failed'] && c.status == 'True') ? 'the job has finished' : ''
  vars: "{'roles': spec.pytorchReplicaSpecs, 'label': 'replica-type', 'workers': 1, 'restarted': ['Master', 'Worker']}"
  guesses: &training-guesses
  - "spec.?runPolicy.activeDeadlineSeconds.hasValue() ? 'activeDeadlineSeconds is not simulated, so its pods stay' : ''"
  pods:
  - &training-roles
    forEach: vars.roles.map(role, role)
    name: item
    replicas: "vars.roles[item].?replicas.orValue(item == 'Worker' ? vars.workers : 1)"
    # A launcher that waits for the workers is no part of a declared gang.
    # Workers count for kai.scheduler/batch-min-member, so with it their minimum is never 0.
    minimum: |
      item != 'Worker' ? (format != 'inferred' && spec.?launcherCreationPolicy.orValue('') == 'WaitForWorkersReady' ? 0 : 2147483647)
        : math.greatest(format == 'kai' && metadata.?annotations['kai.scheduler/batch-min-member'].hasValue() ? 1 : 0,
          gangMinimum(has(spec.mpiReplicaSpecs) ? 'MPIJob' : 'PyTorchJob', spec, 'worker'))
    labels: "{'training.kubeflow.org/job-name': metadata.name, 'training.kubeflow.org/' + vars.label: item.lowerAscii()}"
    strategy: &recreate "{'type': 'Recreate'}"
    autoscaled: item == 'Worker' && size(spec.?elasticPolicy.metrics.orValue([])) > 0
    template: vars.roles[item].template
    overlays:
    - "item == 'Master' ? {'metadata': {'labels': {'training.kubeflow.org/job-role': 'master'}}} : {}"
    - |
      cel.bind(policy, vars.roles[item].?restartPolicy.orValue(item in vars.restarted ? 'OnFailure' : 'Never'),
      cel.bind(cause, policy == 'Never' ? 'restartPolicy Never' : spec.?runPolicy.backoffLimit.hasValue() ? 'its backoffLimit' : '',
        [{'spec': {'restartPolicy': policy.replace('ExitCode', 'Never')}}, cause == '' ? {} : {'metadata': {'annotations':
          {'berth.io/loss-not-simulated': 'has lost a pod, and that pod is replaced, but with ' + cause + ' the real job may fail'}}}]))
    - |
      cel.bind(workers, vars.roles.?Worker.replicas.orValue(0),
        spec.?launcherCreationPolicy.orValue('') != 'WaitForWorkersReady'
          || spec.?runPolicy.schedulingPolicy.minAvailable.orValue(workers + 1) <= workers ? {}
        : {'metadata': {'annotations': ['volcano', 'scheduler-plugins'].transformMapEntry(i, name, {'berth.io/never-starts.' + name:
          'the gang counts the launcher, which WaitForWorkersReady creates only after its start; set minAvailable to ' + string(workers)})}})
- group: kubeflow.org
  versions: [v1]
  kind: MPIJob
  inactive: *training-inactive
  vars: "{'roles': spec.mpiReplicaSpecs, 'label': 'replica-type', 'workers': 0, 'restarted': []}"
  guesses: *training-guesses
  pods: [*training-roles]
- group: kubeflow.org
  versions: [v2beta1]
  kind: MPIJob
  inactive: *training-inactive
  vars: "{'roles': spec.mpiReplicaSpecs, 'label': 'job-role', 'workers': 0, 'restarted': ['Launcher']}"
  guesses: *training-guesses
  pods: [*training-roles]
# Jobs that must complete before others start are left out: they never run beside those. A Job with a topology is a group of its own.
- group: jobset.x-k8s.io
  versions: [v1alpha2]
  kind: JobSet
  inactive: |
    spec.?managedBy.orValue('') == 'kueue.x-k8s.io/multikueue' ? 'MultiKueue runs it in another cluster'
      : spec.?suspend.orValue(false) ? 'the object is suspended' : status.?terminalState.orValue('') != '' ? 'the job has finished' : ''
  guesses:
  - &jobset-guesses |
    cel.bind(controller, vars.set.?managedBy.orValue('jobset.sigs.k8s.io/jobset-controller'), [
      controller == 'jobset.sigs.k8s.io/jobset-controller' ? '' : 'is managed by ' + controller + ', which may create other pods, or none',
      has(vars.set.activeDeadlineSeconds) ? 'activeDeadlineSeconds is not simulated, so its pods stay' : ''])
  vars: |
    {'jobs': spec.replicatedJobs, 'set': spec, 'annotations': metadata.?annotations.orValue({}), 'restarts': status.?restarts.orValue(0),
      'counted': status.?restartsCountTowardsMax.orValue(0), 'countAllPods': []}
  pods:
  - forEach: |
      vars.jobs.filter(job, !vars.jobs.exists(other, other.?dependsOn.orValue([]).exists(d, d.name == job.name && d.status == 'Complete')))
        .map(job, cel.bind(key, 'alpha.jobset.sigs.k8s.io/exclusive-topology',
          cel.bind(topology, job.template.?metadata.annotations[key].or(metadata.?annotations[key]).orValue(''),
            topology == '' && !job.template.?metadata.annotations['kai.scheduler/topology'].hasValue()
              ? [{'job': job, 'jobs': job.?replicas.orValue(1), 'name': job.name}] : indexes(job.?replicas.orValue(1))
              .map(i, {'job': job, 'jobs': 1, 'name': job.name + '-' + string(i), 'index': string(i), 'topology': topology}))))
        .flatten()
    name: item.name
    replicas: item.jobs * math.least(item.job.template.spec.?parallelism.orValue(1), item.job.template.spec.?completions.orValue(2147483647))
    # Jobs that wait until others are ready are no part of a declared gang.
    minimum: &job-minimum |
      format != 'inferred' && (item.job.?dependsOn.orValue([]).exists(d, d.status == 'Ready')
        || vars.set.?startupPolicy.startupPolicyOrder.orValue('') == 'InOrder' && item.job.name != vars.jobs[0].name) ? 0
        : !(format in ['kai', 'inferred']) ? 2147483647 : item.job.template.?metadata.annotations['kai.scheduler/batch-min-member']
          .optMap(least, int(least) * item.?jobs.orValue(1)).orValue(2147483647)
    labels: |
      {'jobset.sigs.k8s.io/jobset-name': metadata.name, 'jobset.sigs.k8s.io/replicatedjob-name': item.job.name,
        ?'jobset.sigs.k8s.io/job-index': item.?index}
    strategy: *recreate
    template: item.job.template.spec.template
    overlays:
    - |
      item.?topology.orValue('') == '' ? {}
        : exclusiveTopology('jobset.sigs.k8s.io/job-key', metadata.name + '/' + item.name, item.topology)
    # A Job's deadline is passed on as that of its pods, which is a guess only where this rule, and no Job of the input, runs them.
    - &jobset-pod |
      cel.bind(given, item.job.template.?metadata.annotations.orValue({}),
      cel.bind(exclusive, 'alpha.jobset.sigs.k8s.io/exclusive-topology',
      cel.bind(marks, {'jobset.sigs.k8s.io/jobset-name': metadata.name, 'jobset.sigs.k8s.io/replicatedjob-name': item.job.name,
          'jobset.sigs.k8s.io/restart-attempt': string(vars.restarts)},
        [{'metadata': {'labels': marks, 'annotations': marks}, 'berth.io/job-annotations': given},
          {'berth.io/gang-annotations': {?'berth.io/job-minimum': given[?'kai.scheduler/batch-min-member'],
            ?'berth.io/jobs': item.?jobs.or(item.job.?replicas).optMap(jobs, string(dyn(jobs)))}},
          {'spec': {'restartPolicy': item.job.template.spec.template.spec.?restartPolicy.orValue('OnFailure')}},
          {'spec': {?'activeDeadlineSeconds': item.job.template.spec.?activeDeadlineSeconds}},
          {'metadata': {'annotations': {?exclusive: given[?exclusive].or(vars.annotations[?exclusive])}}},
          {'metadata': {'annotations': !('kai.scheduler/topology' in given) ? {} : {
            ?'berth.io/required-topology-key': given[?'kai.scheduler/topology-required-placement'],
            ?'berth.io/preferred-topology-key': given[?'kai.scheduler/topology-preferred-placement']}}}])))
    # A lost pod fails a Job that has no retries, or a rule for that. The JobSet then fails or restarts.
    - &jobset-loss |
      cel.bind(failing, item.job.template.spec.?podFailurePolicy.rules.orValue([]).filter(rule, rule.action == 'FailJob'),
      cel.bind(rules, vars.set.?failurePolicy.rules.orValue([]),
      cel.bind(retries, item.job.template.spec.?backoffLimit.or(item.job.template.spec.?backoffLimitPerIndex).orValue(6),
        {'metadata': {'annotations': retries > 0 && size(failing) == 0 ? {'berth.io/replaced-alone': 'always'}
          : !has(vars.set.failurePolicy) ? {'berth.io/loss-not-simulated':
            'has lost a pod, and that pod is replaced, but a real JobSet without a failurePolicy fails'}
          : retries > 0 || rules.exists(rule, !rule.action.startsWith('RestartJobSet'))
              || vars.set.failurePolicy.?restartStrategy.orValue('') == 'InPlaceRestart' ? {'berth.io/loss-not-simulated':
            'has lost a pod, and only that pod is replaced, since its failure policies are not simulated'}
          : {'berth.io/restarts': string(math.greatest(0, vars.set.failurePolicy.?maxRestarts.orValue(0) - vars.counted)),
            ?'berth.io/free-disruptions': failing.exists(rule, has(rule.onPodConditions))
              && rules.exists(rule, rule.action == 'RestartJobSetAndIgnoreMaxRestarts') ? optional.of('true') : optional.none()}}})))
    # A Job replaces an evicted pod if the first rule that may match it ignores disruptions. Such a pod exits with 137 or 143.
    - &jobset-disruption |
      cel.bind(rules, item.job.template.spec.?podFailurePolicy.rules.orValue([]),
      cel.bind(isTolerant, !rules.exists(rule, rule.action == 'FailJob')
          && item.job.template.spec.?backoffLimit.or(item.job.template.spec.?backoffLimitPerIndex).orValue(6) > 0,
        !isTolerant && rules.filter(rule, rule.?onPodConditions.orValue([]).exists(condition, condition.type == 'DisruptionTarget')
            || has(rule.onExitCodes) && rule.action != 'Ignore'
              && [137, 143].exists(code, (code in rule.onExitCodes.values) == (rule.onExitCodes.operator == 'In')))[?0]
          .optMap(rule, rule.action == 'Ignore').orValue(false) ? {'metadata': {'annotations': {'berth.io/replaced-alone': 'eviction'}}} : {}))
    # The first jobs are those that wait for no other. KAI's minimum counts replicated jobs; that of the other formats counts all pods.
    - &jobset-gaps |
      cel.bind(inOrder, vars.set.?startupPolicy.startupPolicyOrder.orValue('') == 'InOrder',
      cel.bind(first, inOrder ? [vars.jobs[0]] : vars.jobs.filter(job, size(job.?dependsOn.orValue([])) == 0),
      cel.bind(minimum, math.least(size(vars.jobs),
        int(vars.annotations[?'kai.scheduler/batch-min-member'].orValue(inOrder ? '1' : string(size(vars.jobs))))),
      cel.bind(key, 'alpha.jobset.sigs.k8s.io/exclusive-topology',
      cel.bind(leaders, first.filter(job, job.template.?metadata.annotations[key].or(vars.annotations[?key]).hasValue()
        && !job.template.?metadata.annotations['alpha.jobset.sigs.k8s.io/node-selector']
          .or(vars.annotations[?'alpha.jobset.sigs.k8s.io/node-selector']).hasValue()
        && int(job.template.?metadata.annotations['kai.scheduler/batch-min-member']
          .orValue(string(job.template.spec.?parallelism.orValue(1)))) > 1),
      cel.bind(order, 'the gang counts Jobs that ' + (inOrder ? 'InOrder' : 'dependsOn') + ' creates only after its start; ',
      cel.bind(gaps, [
          minimum < size(first) ? 'kai.scheduler/batch-min-member is not simulated, so the gang needs all replicated jobs' : '',
          has(vars.set.volumeClaimPolicies) ? 'volumeClaimPolicies is not simulated, so its pods lack those volumes' : '',
          vars.jobs.exists(job, job.?dependsOn.orValue([]).exists(d, d.status == 'Complete'))
            ? 'Jobs that must complete before others start are not simulated' : '',
          size(ref) > 0 && !has(vars.set.replicatedJobs)
            ? 'its runtime has no replicatedJobs, so its pods have only what the object itself says' : '',
          has(vars.set.scheduling) ? 'spec.scheduling is not simulated' : '',
          size(leaders) > 0 && !has(item.jobs) ? 'the exclusive topology of its runtime is not simulated' : ''
        ].filter(gap, gap != ''),
        [size(gaps) == 0 ? {} : {'berth.io/not-simulated': gaps.join('; ')},
          minimum > size(first) ? {'berth.io/never-starts': order + 'set kai.scheduler/batch-min-member to ' + string(size(first))}
            : minimum > size(first) - size(leaders) ? {'berth.io/never-starts':
              'the gang counts pods that exclusive-topology creates only after its start; use kai.scheduler/topology on the Job template'} : {},
          size(first) == size(vars.jobs) ? {} : vars.countAllPods.transformMapEntry(i, name,
            {'berth.io/never-starts.' + name: order + 'remove the podGroupPolicy, and use the format of KAI'})
        ].map(annotations, {'metadata': {'annotations': annotations}}))))))))
- {group: trainer.kubeflow.org, versions: [v1alpha1], kind: ClusterTrainingRuntime, clusterScoped: true, pods: []}
- {group: trainer.kubeflow.org, versions: [v1alpha1], kind: TrainingRuntime, pods: []}
# Without its runtime, a TrainJob is one Job with one container, as in the runtime torch-distributed.
- group: trainer.kubeflow.org
  versions: [v1alpha1]
  kind: TrainJob
  ref: "{'kind': spec.runtimeRef.?kind.orValue('ClusterTrainingRuntime'), 'name': spec.runtimeRef.name}"
  inactive: |
    spec.?managedBy.orValue('') == 'kueue.x-k8s.io/multikueue' ? 'MultiKueue runs it in another cluster'
      : spec.?suspend.orValue(false) ? 'the object is suspended'
      : status.?conditions.orValue([]).exists(c, c.type in ['Complete', 'Failed'] && c.status == 'True') ? 'the job has finished' : ''
  guesses:
  - *deadline
  - *jobset-guesses
  - "ref.?spec.scheduling.hasValue() ? 'spec.scheduling of its runtime is not simulated' : ''"
  - "ref.?spec.mlPolicy.flux.hasValue() ? 'the init container and the volumes of Flux are not simulated' : ''"
  - |
    !vars.hasPolicy && (spec.?trainer.resourcesPerNode.hasValue() || spec.?trainer.resourceClaimsPerNode.hasValue())
      ? 'its pods get its resources per node, but Trainer 2.4 ignores them for a runtime without mlPolicy' : ''
  # Trainer 2.0 and 2.1 have podSpecOverrides and podTemplateOverrides in place of runtimePatches. All are strategic merge patches.
  vars: |
    cel.bind(overrides, spec.?podSpecOverrides.orValue([])
        .map(o, dyn({'targetJobs': o.targetJobs, 'spec': o.transformMap(key, value, key != 'targetJobs', value)}))
      + spec.?podTemplateOverrides.orValue([]),
    cel.bind(patches, spec.?runtimePatches.orValue([]).map(patch, patch.?trainingRuntimeSpec.template.orValue({})),
    {'step': 'trainer.kubeflow.org/trainjob-ancestor-step', 'mpi': ref.?spec.mlPolicy.mpi.hasValue(),
      'launcherIsNode': ref.?spec.mlPolicy.mpi.runLauncherAsNode.orValue(false),
      'hasPolicy': ref.?spec.mlPolicy.hasValue() || !ref.?spec.template.spec.replicatedJobs.hasValue(),
      'set': ref.?spec.template.spec.orValue({}), 'restarts': 0, 'counted': 0,
      'annotations': merged([ref.?spec.template.metadata.annotations.orValue({}), spec.?annotations.orValue({})]
        + patches.map(patch, patch.?metadata.annotations.orValue({}))),
      'countAllPods': ref.?spec.podGroupPolicy.orValue({}).map(policy, policy == 'coscheduling' ? 'scheduler-plugins' : policy),
      'jobs': ref.?spec.template.spec.replicatedJobs.orValue([{'name': 'node', 'template': {
          'metadata': {'labels': {'trainer.kubeflow.org/trainjob-ancestor-step': 'trainer'}},
          'spec': {'template': {'spec': {'containers': [{'name': 'node', 'image': 'trainer'}]}}}}}])
        .map(job, merged([job] + patches.map(patch, patch.?spec.replicatedJobs.orValue([])).flatten().filter(p, p.name == job.name)
          + overrides.filter(o, o.targetJobs.exists(target, target.name == job.name))
            .map(o, dyn({'template': {'spec': {'template': {?'metadata': o.?metadata, ?'spec': o.?spec}}}}))))}))
  pods:
  - forEach: |
      vars.jobs.filter(job, !vars.jobs.exists(other, other.?dependsOn.orValue([]).exists(d, d.name == job.name && d.status == 'Complete')))
        .map(job, {'job': job, 'trainer': job.template.?metadata.labels[vars.step].orValue('') == 'trainer'})
    name: item.job.name
    replicas: |
      (vars.mpi ? item.job.name == 'node' : item.trainer) && spec.?trainer.numNodes.hasValue()
        ? (vars.launcherIsNode ? math.greatest(spec.trainer.numNodes - 1, 1) : spec.trainer.numNodes)
        : item.trainer && vars.hasPolicy ? ref.?spec.mlPolicy.numNodes.orValue(1)
        : item.job.?replicas.orValue(1) * item.job.template.spec.?parallelism.orValue(1)
    minimum: *job-minimum
    labels: "{'jobset.sigs.k8s.io/jobset-name': metadata.name, 'jobset.sigs.k8s.io/replicatedjob-name': item.job.name}"
    strategy: *recreate
    template: item.job.template.spec.template
    overlays:
    - |
      cel.bind(claims, spec.?trainer.resourceClaimsPerNode.orValue([]),
        !(vars.mpi ? item.job.name == 'node' || item.trainer && vars.launcherIsNode : item.trainer) ? [] : [
          size(claims) == 0 ? {} : {'spec': {'resourceClaims': claims}},
          !item.job.template.spec.template.spec.containers.exists(c, c.name == 'node') ? {} : {'spec': {'containers': [{
            'name': 'node', ?'image': spec.?trainer.image, 'resources': merged([spec.?trainer.resourcesPerNode.orValue({}),
              size(claims) == 0 ? {} : {'claims': claims.map(claim, {'name': claim.name})}])}]}}])
    - *jobset-pod
    - *jobset-loss
    - *jobset-disruption
    - *jobset-gaps
# The limits of a rollout count groups of a leader and its workers. With an exclusive topology each of these has its own Deployments.
- group: leaderworkerset.x-k8s.io
  versions: [v1]
  kind: LeaderWorkerSet
  vars: |
    {'group': spec.leaderWorkerTemplate, 'replicas': spec.?replicas.orValue(1),
      'topology': metadata.?annotations['leaderworkerset.sigs.k8s.io/exclusive-topology'].orValue(''),
      'roles': [{'role': 'leader', 'size': 1}, {'role': 'worker', 'size': spec.leaderWorkerTemplate.?size.orValue(1) - 1}]
        .filter(role, role.size > 0)}
  guesses:
  - |
    metadata.?annotations['leaderworkerset.sigs.k8s.io/subgroup-exclusive-topology'].hasValue()
      ? 'the exclusive topology of its subgroups is not simulated' : ''
  pods:
  - forEach: |
      vars.topology == '' ? vars.roles : indexes(vars.replicas)
        .map(i, vars.roles.map(role, {'role': role.role, 'size': role.size, 'index': string(i)})).flatten()
    name: "has(item.index) ? item.index + '-' + item.role : item.role"
    replicas: "has(item.index) ? item.size : item.size * vars.replicas"
    # With LeaderReady, Volcano's minResources keep the room of the workers.
    minimum: "format == 'kai' && item.role == 'leader' && spec.?startupPolicy.orValue('') == 'LeaderReady' ? 0 : item.size"
    firstGang: int(item.?index.orValue('0'))
    labels: |
      {'leaderworkerset.sigs.k8s.io/name': metadata.name, ?'leaderworkerset.sigs.k8s.io/group-index': item.?index,
        ?'leaderworkerset.sigs.k8s.io/worker-index': item.role == 'leader' ? optional.of('0') : optional.none()}
    strategy: |
      has(item.index) ? dyn({'type': 'Recreate'}) : {'rollingUpdate': {'maxUnavailable': 1, 'maxSurge': 0}.transformMap(key, otherwise,
        cel.bind(limit, dyn(spec.?rolloutStrategy.rollingUpdateConfiguration[key].orValue(otherwise)),
          type(limit) == int ? dyn(limit * item.size) : limit))}
    template: "item.role == 'leader' && has(vars.group.leaderTemplate) ? vars.group.leaderTemplate : vars.group.workerTemplate"
    overlays:
    - |
      {'berth.io/gang-annotations': {?'berth.io/segment-size': vars.group.?subGroupPolicy.subGroupSize.optMap(size, string(dyn(size))),
        ?'berth.io/segment-policy': vars.group.?subGroupPolicy.subGroupPolicyType}}
    - |
      vars.group.?volumeClaimTemplates.orValue([]).map(claim,
        {'spec': {'volumes': [{'name': claim.metadata.name, 'ephemeral': {'volumeClaimTemplate': {'spec': claim.spec}}}]}})
    - |
      !has(item.index) ? {} : exclusiveTopology('leaderworkerset.sigs.k8s.io/group-key', metadata.name + '/' + item.index, vars.topology)
    - |
      spec.?rolloutStrategy.rollingUpdateConfiguration.partition.orValue(0) == 0 ? {} : {'metadata': {'annotations':
        {'berth.io/rollout-not-simulated': 'all its groups are rolled out, but those below its partition keep their pods'}}}
    - |
      cel.bind(policy, vars.group.?restartPolicy.orValue('RecreateGroupOnPodRestart'),
        policy in ['None', 'Default'] || vars.group.?size.orValue(1) < 2 ? {} : {'metadata': {'annotations':
          {'berth.io/loss-not-simulated': 'has lost a pod, and only that pod is replaced, but ' + policy + ' restarts its group'}}})
- group: batch.volcano.sh
  versions: [v1alpha1]
  kind: Job
  minimum: spec.?minAvailable.orValue(-1)
  inactive: |
    status.?state.phase.orValue('') in ['Completing', 'Completed', 'Failed', 'Aborting', 'Aborted', 'Terminating', 'Terminated']
      ? 'the job has finished' : ''
  guesses:
  - |
    (spec.?policies.orValue([]) + spec.tasks.map(task, task.?policies.orValue([])).flatten())
        .exists(policy, 'PodPending' in [policy.?event.orValue('')] + policy.?events.orValue([]))
      ? 'its policy for the event PodPending is not simulated, so its pods wait for ever' : ''
  - "spec.tasks.exists(task, !(task.?topologyPolicy.orValue('') in ['', 'none'])) ? 'topologyPolicy is not simulated' : ''"
  pods:
  - forEach: spec.tasks
    strategy: *recreate
    name: item.?name.orValue('default' + string(index))
    replicas: item.?replicas.orValue(0)
    minimum: item.?minAvailable.or(item.?replicas).orValue(0)
    labels: "{'volcano.sh/job-name': metadata.name, 'volcano.sh/task-spec': item.?name.orValue('default' + string(index))}"
    template: "{'spec': {'schedulerName': spec.?schedulerName.orValue('volcano'), ?'priorityClassName': spec.?priorityClassName}}"
    overlays:
    - item.template
    - |
      size(spec.?policies.orValue([]) + item.?policies.orValue([])) == 0 ? {} : {'metadata': {'annotations':
        {'berth.io/loss-not-simulated': 'has lost a pod, and only that pod is replaced, since its policies are not simulated'}}}
    - |
      spec.?volumes.orValue([]).transformList(i, volume, {'spec': {'volumes': [has(volume.volumeClaimName)
        ? dyn({'name': 'job-volume-' + string(i), 'persistentVolumeClaim': {'claimName': volume.volumeClaimName}})
        : {'name': 'job-volume-' + string(i), 'emptyDir': {}}]}})
    - "spec.?queue.orValue('default') == 'default' ? {} : {'metadata': {'annotations': {'scheduling.volcano.sh/queue-name': spec.queue}}}"
    - |
      cel.bind(gaps, [
          has(spec.networkTopology) ? 'spec.networkTopology is not simulated, and berth run keeps a job with a hard one pending' : '',
          has(item.partitionPolicy) ? 'partitionPolicy is not simulated' : '',
          has(item.dependsOn) ? 'dependsOn is not simulated, so all tasks start together' : '',
          spec.?volumes.orValue([]).exists(volume, !has(volume.volumeClaimName)) ? 'the new claims of spec.volumes are not simulated' : ''
        ].filter(gap, gap != ''),
        size(gaps) == 0 ? {} : {'metadata': {'annotations': {'berth.io/not-simulated': gaps.join('; ')}}})

- group: sparkoperator.k8s.io
  versions: [v1beta2]
  kind: SparkApplication
  inactive: |
    spec.?managedBy.orValue('') == 'kueue.x-k8s.io/multikueue' ? 'MultiKueue runs it in another cluster'
      : spec.?suspend.orValue(false) ? 'the object is suspended'
      : status.?applicationState.state.orValue('') in ['COMPLETED', 'FAILED'] ? 'the job has finished' : ''
  guesses:
  - "spec.?mode.orValue('cluster') == 'client' ? 'the mode client is not simulated, so its driver gets a pod' : ''"
  - "spec.?driverPodDisruptionBudget.orValue(false) ? 'driverPodDisruptionBudget is not simulated, so a drain may evict its driver' : ''"
  - "spec.?driver.hostNetwork.orValue(false) || spec.?executor.hostNetwork.orValue(false) ? 'the ports of hostNetwork are not simulated' : ''"
  - |
    spec.?sparkConf.orValue({}).filter(key, key.matches('^spark[.](kubernetes[.])?(driver|executor)[.]'
        + '(podTemplateFile|minMemoryOverhead|resource[.].*[.]amount|volumes[.]persistentVolumeClaim[.].*[.]claimName)$'))
      .map(key, key + ' is not simulated')
  pods:
  - forEach: "['driver', 'executor']"
    strategy: *recreate
    autoscaled: |
      item == 'executor'
        && string(dyn(spec.?dynamicAllocation.enabled.or(spec.?sparkConf['spark.dynamicAllocation.enabled']).orValue(''))) == 'true'
    name: item
    replicas: |
      item == 'driver' ? 1 :
        cel.bind(instances, spec.executor.?instances.or(spec.?sparkConf['spark.executor.instances']),
        cel.bind(dynamic, ['enabled', 'initialExecutors', 'minExecutors'].map(key,
            string(dyn(spec.?dynamicAllocation[key].or(spec.?sparkConf['spark.dynamicAllocation.' + key]).orValue(0)))),
          dynamic[0] != 'true' ? int(dyn(instances.orValue(1)))
            : math.greatest(int(dyn(instances.orValue(0))), int(dynamic[1]), int(dynamic[2]))))
    # The driver waits until there is room for the minResources of its PodGroup, which include the executors.
    minimum: "format != 'kai' && !(spec.?batchScheduler.orValue('') in ['', 'yunikorn']) ? 2147483647 : 0"
    labels: "{'sparkoperator.k8s.io/app-name': metadata.name, 'spark-role': item}"
    template: spec[item].?template.orValue({})
    overlays:
    - |
      {'metadata': {'annotations': item == 'driver' ? {'berth.io/loss-not-simulated':
          'has lost its driver, and only that pod is replaced, but the real application fails or starts again'}
        : spec.?batchScheduler.orValue('') in ['', 'yunikorn'] ? {} : {
          'berth.io/loss-not-simulated': 'has lost an executor, which a simulation takes for a required member, but real ones are elastic',
          ?'berth.io/not-simulated': !has(spec.executor.gpu) || spec.batchScheduler == 'volcano' && spec.?batchSchedulerOptions.resources.hasValue()
            ? optional.none() : optional.of('waits for the GPUs of its executors only in a simulation, since its PodGroup counts no GPUs')}}}
    - |
      {'spec': {'nodeSelector': spec.?sparkConf.orValue({}).transformMapEntry(key, value,
        key.startsWith('spark.kubernetes.node.selector.'), {key.split('.node.selector.', 2)[1]: value})}}
    - |
      {'spec': {'nodeSelector': spec.?sparkConf.orValue({}).transformMapEntry(key, value,
        key.startsWith('spark.kubernetes.' + item + '.node.selector.'), {key.split('.node.selector.', 2)[1]: value})}}
    # The memory is the heap plus an overhead: by default 10 % (40 % for Python and R), and at least 384 MiB.
    - |
      cel.bind(role, spec[item],
      cel.bind(conf, spec.?sparkConf.orValue({}),
      cel.bind(heap, jvmMebibytes(role.?memory.or(conf[?'spark.' + item + '.memory']).orValue('1g')),
      cel.bind(factor, double(conf[?'spark.' + item + '.memoryOverheadFactor'].or(spec.?memoryOverheadFactor)
        .or(conf[?'spark.kubernetes.memoryOverheadFactor']).orValue(spec.type in ['Python', 'R'] ? '0.4' : '0.1')),
      cel.bind(overhead, jvmMebibytes(role.?memoryOverhead.or(conf[?'spark.' + item + '.memoryOverhead'])
        .orValue(string(math.greatest(384, int(double(heap) * factor))))),
      cel.bind(offHeap, conf[?'spark.memory.offHeap.enabled'].orValue('') == 'true' ? conf['spark.memory.offHeap.size'] : '0',
      cel.bind(python, spec.type == 'Python' ? conf[?'spark.executor.pyspark.memory'].orValue('0') : '0',
      cel.bind(memory, string(heap + overhead + (item == 'executor' ? jvmMebibytes(offHeap) + jvmMebibytes(python) : 0)) + 'Mi',
      cel.bind(cpu, role.?coreRequest.or(conf[?'spark.kubernetes.' + item + '.request.cores'])
        .or(role.?cores).or(conf[?'spark.' + item + '.cores']).orValue(1),
        {'spec': {?'nodeSelector': spec.?nodeSelector, 'restartPolicy': 'Never', 'containers': [{
          'name': 'spark-kubernetes-' + item, 'image': role.?image.or(spec.?image).orValue('spark'),
          'resources': {
            'requests': {'cpu': string(dyn(cpu)), 'memory': memory},
            'limits': {?'cpu': role.?coreLimit, 'memory': role.?memoryLimit.optMap(limit, limit.endsWith('i') ? limit
              : string(jvmMebibytes(limit)) + 'Mi').orValue(memory), ?role.?gpu.name.orValue(''): role.?gpu.quantity}}}]}})))))))))
    - |
      cel.bind(role, spec[item], {
        'metadata': {?'labels': role.?labels, ?'annotations': role.?annotations},
        'spec': {?'nodeSelector': role.?nodeSelector, ?'affinity': role.?affinity, ?'tolerations': role.?tolerations,
          ?'schedulerName': spec.?batchScheduler.or(role.?schedulerName), ?'priorityClassName': role.?priorityClassName,
          ?'terminationGracePeriodSeconds': role.?terminationGracePeriodSeconds,
          ?'initContainers': role.?initContainers, ?'containers': role.?sidecars, ?'volumes': spec.?volumes}})

- group: argoproj.io
  versions: [v1alpha1]
  kind: Rollout
  guesses:
  - "spec.?restartAt.orValue('') in ['', status.?restartedAt.orValue('')] ? '' : 'restartAt is not simulated, so its pods stay'"
  pods:
  - replicas: spec.?replicas.orValue(1)
    labels: spec.?selector.matchLabels.orValue({})
    strategy: |
      {'rollingUpdate': spec.?strategy.blueGreen.hasValue() ? dyn({'maxSurge': '100%', 'maxUnavailable': 0})
        : {?'maxSurge': spec.?strategy.canary.maxSurge, ?'maxUnavailable': spec.?strategy.canary.maxUnavailable}}
    template: spec.template
    overlays:
    - |
      cel.bind(gap, spec.?strategy.blueGreen.hasValue() ? 'blueGreen keeps all old pods until the new ones are promoted'
          : spec.?strategy.canary.trafficRouting.hasValue() ? 'a canary with trafficRouting may keep all old pods until it is promoted'
          : size(spec.?strategy.canary.steps.orValue([])) > 0 ? 'the steps of its canary are left out'
          : spec.?strategy.canary.antiAffinity.hasValue() ? 'the antiAffinity of its canary is left out'
          : spec.?strategy.canary.analysis.hasValue() ? 'the analysis of its canary is left out'
          : spec.?paused.orValue(false) ? 'a paused Rollout keeps its old pods'
          : spec.?minReadySeconds.orValue(0) > 0 ? 'minReadySeconds is left out' : '',
        gap == '' ? {} : {'metadata': {'annotations': {'berth.io/rollout-not-simulated': 'its rollout is simulated pod by pod, but ' + gap}}})

- group: serving.knative.dev
  versions: [v1]
  kind: Service
  guesses:
  - "spec.?traffic.orValue([]).exists(target, has(target.revisionName)) ? 'the pods of the revisions that its traffic names are not created' : ''"
  - |
    spec.template.?metadata.annotations.orValue({}).exists(key, key.startsWith('queue.sidecar.serving.knative.dev/'))
      ? 'its annotations for the queue-proxy are not simulated, so that container asks for 25m of CPU' : ''
  pods:
  # A new service starts at its initial scale. One from a cluster may have been scaled down to its minimum.
  - replicas: |
      cel.bind(given, spec.template.?metadata.annotations.orValue({}),
      cel.bind(most, int(given[?'autoscaling.knative.dev/max-scale'].or(given[?'autoscaling.knative.dev/maxScale']).orValue('0')),
      math.least(most > 0 ? most : 2147483647, math.greatest(
        int(given[?'autoscaling.knative.dev/min-scale'].or(given[?'autoscaling.knative.dev/minScale']).orValue('0')),
        has(metadata.uid) ? 0 :
          int(given[?'autoscaling.knative.dev/initial-scale'].or(given[?'autoscaling.knative.dev/initialScale']).orValue('1'))))))
    labels: "{'serving.knative.dev/service': metadata.name}"
    strategy: "{'rollingUpdate': {'maxSurge': '100%', 'maxUnavailable': 0}}"
    autoscaled: "true"
    # Knative has fields of its own among those of the pod.
    template: |
      spec.template.transformMap(part, fields, part != 'spec' ? fields : dyn(fields.transformMap(key, value,
        !(key in ['containerConcurrency', 'timeoutSeconds', 'responseStartTimeoutSeconds', 'idleTimeoutSeconds']), value)))
    overlays:
    - "{'spec': {'containers': [{'name': 'queue-proxy', 'image': 'queue-proxy', 'resources': {'requests': {'cpu': '25m'}}}]}}"
    - |
      {'metadata': {'annotations': {'berth.io/rollout-not-simulated':
        'its rollout is simulated pod by pod, but Knative keeps the old revision until the new one is ready'}}}
