# The pods that operators create for their custom objects. docs/reference/simulation.md describes the format.
rules:
- group: ray.io
  versions: [v1, v1alpha1]
  kind: RayCluster
  pods:
  - name: "'head'"
    replicas: "spec.?suspend.orValue(false) ? 0 : 1"
    minimum: "1"
    labels: "{'ray.io/cluster': metadata.name, 'ray.io/node-type': 'head'}"
    template: spec.headGroupSpec.template
    overlays:
    - |
      !spec.?enableInTreeAutoscaling.orValue(false) ? {} : {'spec': {'containers': [{
        'name': 'autoscaler', 'image': spec.headGroupSpec.template.spec.containers[0].image,
        'resources': spec.?autoscalerOptions.resources.orValue({'limits': {'cpu': '500m', 'memory': '512Mi'}})}]}}
  - forEach: spec.?workerGroupSpecs.orValue([])
    name: item.groupName + '-worker'
    replicas: |
      spec.?suspend.orValue(false) || item.?suspend.orValue(false) ? 0 : item.?numOfHosts.orValue(1)
        * math.least(item.?maxReplicas.orValue(2147483647), math.greatest(item.?minReplicas.orValue(0), item.?replicas.orValue(0)))
    minimum: item.?numOfHosts.orValue(1) * item.?minReplicas.or(item.?replicas).orValue(0)
    labels: "{'ray.io/cluster': metadata.name, 'ray.io/node-type': 'worker', 'ray.io/group': item.groupName}"
    template: item.template

- group: batch.volcano.sh
  versions: [v1alpha1]
  kind: Job
  minimum: spec.?minAvailable.orValue(-1)
  pods:
  - forEach: "status.?state.phase.orValue('') in ['Completed', 'Failed', 'Aborted', 'Terminated'] ? [] : spec.tasks"
    name: item.?name.orValue('default' + string(index))
    replicas: item.?replicas.orValue(0)
    minimum: item.?minAvailable.or(item.?replicas).orValue(0)
    labels: "{'volcano.sh/job-name': metadata.name, 'volcano.sh/task-spec': item.?name.orValue('default' + string(index))}"
    template: "{'spec': {'schedulerName': spec.?schedulerName.orValue('volcano'), ?'priorityClassName': spec.?priorityClassName}}"
    overlays: [item.template]

- group: sparkoperator.k8s.io
  versions: [v1beta2]
  kind: SparkApplication
  pods:
  - forEach: "status.?applicationState.state.orValue('') in ['COMPLETED', 'FAILED'] ? [] : ['driver', 'executor']"
    name: item
    replicas: |
      spec.?suspend.orValue(false) ? 0 : item == 'driver' ? 1 :
        cel.bind(instances, spec.executor.?instances.or(spec.?sparkConf['spark.executor.instances']),
        cel.bind(dynamic, ['enabled', 'initialExecutors', 'minExecutors'].map(key,
            string(dyn(spec.?dynamicAllocation[key].or(spec.?sparkConf['spark.dynamicAllocation.' + key]).orValue(0)))),
          dynamic[0] != 'true' ? int(dyn(instances.orValue(1)))
            : math.greatest(int(dyn(instances.orValue(0))), int(dynamic[1]), int(dynamic[2]))))
    labels: "{'sparkoperator.k8s.io/app-name': metadata.name, 'spark-role': item}"
    template: spec[item].?template.orValue({})
    overlays:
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
        {'spec': {?'nodeSelector': spec.?nodeSelector, ?'schedulerName': spec.?batchScheduler, 'containers': [{
          'name': 'spark-kubernetes-' + item, 'image': role.?image.or(spec.?image).orValue('spark'),
          'resources': {
            'requests': {'cpu': string(dyn(cpu)), 'memory': memory},
            'limits': {?'cpu': role.?coreLimit, 'memory': memory, ?role.?gpu.name.orValue(''): role.?gpu.quantity}}}]}})))))))))
    - |
      cel.bind(role, spec[item], {
        'metadata': {?'labels': role.?labels},
        'spec': {?'nodeSelector': role.?nodeSelector, ?'affinity': role.?affinity, ?'tolerations': role.?tolerations,
          ?'schedulerName': role.?schedulerName, ?'priorityClassName': role.?priorityClassName,
          ?'initContainers': role.?initContainers, ?'containers': role.?sidecars, ?'volumes': spec.?volumes}})

- group: argoproj.io
  versions: [v1alpha1]
  kind: Rollout
  pods:
  - replicas: spec.?replicas.orValue(1)
    labels: spec.?selector.matchLabels.orValue({})
    template: spec.template

- group: serving.knative.dev
  versions: [v1]
  kind: Service
  pods:
  # A new service starts at its initial scale. One from a cluster may have been scaled down to its minimum.
  - replicas: |
      cel.bind(given, spec.template.?metadata.annotations.orValue({}), math.greatest(
        int(given[?'autoscaling.knative.dev/min-scale'].or(given[?'autoscaling.knative.dev/minScale']).orValue('0')),
        has(metadata.uid) ? 0 :
          int(given[?'autoscaling.knative.dev/initial-scale'].or(given[?'autoscaling.knative.dev/initialScale']).orValue('1'))))
    labels: "{'serving.knative.dev/service': metadata.name}"
    template: spec.template
    overlays:
    - "{'spec': {'containers': [{'name': 'queue-proxy', 'image': 'queue-proxy', 'resources': {'requests': {'cpu': '25m'}}}]}}"
