package io.berth.conformance.cluster;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A namespace with nodes of its own, each with one GPU, and with Jobs whose pods each claim a GPU. */
record GangPool(World world, String name) {
  static final String GPU = "nvidia.com/gpu";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  /** The ways in which a Job becomes a gang. The texts are parts of its manifest, in which JOB, SIZE, QUEUE and PRIORITY are replaced. */
  @SuppressWarnings("ImmutableEnumChecker") // the lists are unmodifiable
  enum Format {
    NONE("", ""),
    /** The Job controller creates the PodGroup. */
    KUBERNETES("scheduling: {schedulingPolicy: {gang: {minCount: SIZE}}}", "JOB_SPEC"),
    /** The Job is the only child of a composite, whose minimum it must reach. */
    COMPOSITE("schedulingGroup: {podGroupName: JOB}", "POD_SPEC", """
        {apiVersion: scheduling.k8s.io/v1beta1, kind: CompositePodGroup, metadata: {name: JOB}, spec: {priorityClassName: PRIORITY,
          workloadRef: {workloadName: JOB, templateName: all}, schedulingPolicy: {gang: {minGroupCount: 1}}}}""", """
        {apiVersion: scheduling.k8s.io/v1beta1, kind: PodGroup, metadata: {name: JOB}, spec: {priorityClassName: PRIORITY,
          parentCompositePodGroupName: JOB, workloadRef: {workloadName: JOB, templateName: workers},
          schedulingPolicy: {gang: {minCount: SIZE}}}}"""),
    KAI("pod-group-name: JOB", "POD_ANNOTATION", """
        {apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: JOB},
          spec: {minMember: SIZE, queue: QUEUE, priorityClassName: PRIORITY}}"""),
    KAI_ANNOTATION("kai.scheduler/batch-min-member: 'SIZE'", "JOB_ANNOTATION"),
    VOLCANO("scheduling.k8s.io/group-name: JOB", "POD_ANNOTATION",
        "{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: JOB}, spec: {minMember: SIZE}}"),
    SCHEDULER_PLUGINS("scheduling.x-k8s.io/pod-group: JOB", "POD_LABEL",
        "{apiVersion: scheduling.x-k8s.io/v1alpha1, kind: PodGroup, metadata: {name: JOB}, spec: {minMember: SIZE}}");

    private final String field;
    private final String place;
    private final List<String> groups;

    Format(String field, String place, String... groups) {
      this.field = field;
      this.place = place;
      this.groups = List.of(groups);
    }

    private String manifests() {
      String job = """
          {apiVersion: batch/v1, kind: Job, metadata: {name: JOB, labels: {kai.scheduler/queue: QUEUE}, annotations: {<JOB_ANNOTATION>}},
            spec: {parallelism: SIZE, completions: SIZE, completionMode: Indexed, backoffLimit: 100, template: {
              metadata: {labels: {app: JOB, <POD_LABEL>}, annotations: {<POD_ANNOTATION>}},
              spec: {schedulerName: berth, priorityClassName: PRIORITY, nodeSelector: {pool: POOL}, restartPolicy: Never,
                containers: [{name: main, image: registry.example/pause}],
                resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}], <POD_SPEC>}}, <JOB_SPEC>}}""";
      return job.replace("<" + place + ">", field).replaceAll("<\\w+>", "") + "\n---\n" + String.join("\n---\n", groups);
    }
  }

  private static final String CLAIM_SPEC = "{devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}";

  static GangPool create(World world, String name) throws InterruptedException {
    world.namespace(name);
    var pool = new GangPool(world, name);
    pool.apply("{apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: gpu}, spec: {spec: " + CLAIM_SPEC + "}}");
    return pool;
  }

  void addNodes(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      String node = name + "-" + i;
      new NodePool(world, name).addNode(node, "8");
      apply("""
          {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: %1$s}, spec: {driver: gpu.example.com, nodeName: %1$s,
            pool: {name: %1$s, generation: 1, resourceSliceCount: 1}, devices: [{name: gpu-0}]}}""".formatted(node));
    }
  }

  /** Adds nodes whose GPU comes from a device plugin. */
  void addNodesWithPlainGpu(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      new NodePool(world, name).addNode(name + "-" + i, "8");
      world.client().nodes().withName(name + "-" + i).editStatus(
          node -> node.edit().editStatus().addToCapacity(GPU, new Quantity("1")).addToAllocatable(GPU, new Quantity("1")).endStatus()
              .build());
    }
  }

  void addJob(String job, Format format, int size, String queue, String priorityClass) {
    apply(format.manifests().replace("JOB", job).replace("SIZE", String.valueOf(size)).replace("QUEUE", queue)
        .replace("PRIORITY", priorityClass).replace("POOL", name));
  }

  /** Adds a pod whose claim does not need the claim controller. */
  void addPod(String pod, String queue, String priorityClass) {
    apply("""
        {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: %1$s}, spec: %2$s}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: %1$s, labels: {app: %1$s, kai.scheduler/queue: %3$s}},
          spec: {schedulerName: berth, priorityClassName: %4$s, nodeSelector: {pool: %5$s},
            containers: [{name: main, image: registry.example/pause}], resourceClaims: [{name: gpu, resourceClaimName: %1$s}]}}"""
        .formatted(pod, CLAIM_SPEC, queue, priorityClass, name));
  }

  private void apply(String manifests) {
    world.client().resourceList("---\n" + manifests).inNamespace(name).create();
  }

  List<Pod> pods(Predicate<Pod> selected) {
    return world.pods(name).stream().filter(selected).toList();
  }

  List<Pod> pods(String app) {
    return pods(pod -> SharedCluster.workloadOf(pod).equals(app));
  }

  /** Returns the workload of each bound pod, sorted. */
  List<String> bound() {
    return pods(pod -> pod.getSpec().getNodeName() != null).stream().map(SharedCluster::workloadOf).sorted().toList();
  }

  /** Returns whether the workload has this many pods with the text in a condition. */
  boolean reports(String app, int count, String text) {
    return pods(app).stream().filter(pod -> pod.getStatus().getConditions().toString().contains(text)).count() == count;
  }

  ResourceClaim claimOf(Pod pod) {
    String claim = pod.getStatus().getResourceClaimStatuses().get(0).getResourceClaimName();
    return world.client().resources(ResourceClaim.class).inNamespace(name).withName(claim).require();
  }

  /** Removes a pod at once, as its kubelet would when the containers have ended. */
  void remove(Pod pod) throws InterruptedException {
    world.client().resource(pod).withGracePeriod(0).delete();
    await("the end of " + pod.getMetadata().getName(), () -> world.client().resource(pod).get() == null);
  }

  void await(String what, BooleanSupplier condition) throws InterruptedException {
    try {
      Checks.await(TIMEOUT, what, condition);
    } catch (Checks.Failure e) {
      var states = pods(pod -> true).stream().map(pod -> Map.entry(pod.getMetadata().getName() + " on " + pod.getSpec().getNodeName(),
          pod.getStatus().getConditions().stream().map(PodCondition::getMessage).toList()));
      throw new Checks.Failure(e.getMessage() + "; pods: " + states.toList());
    }
  }
}
