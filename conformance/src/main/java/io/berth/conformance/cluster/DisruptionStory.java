package io.berth.conformance.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A gang of one kind of Job, and one disruption of it. Each story has its own namespace, queues and node pool, all with its name. */
record DisruptionStory(JobKind job, Disruption disruption) {
  static final String POOL = "kai.scheduler/node-pool";
  private static final String IGNORE = "podFailurePolicy: {rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]}";
  private static final String PER_INDEX = "backoffLimitPerIndex: 20, maxFailedIndexes: 0";

  /** The ways in which a Job can allow for evictions. */
  enum JobKind {
    POLICY(IGNORE),
    LIMIT("backoffLimit: 1000"),
    /** The Job of the guide. */
    INDEX(PER_INDEX),
    BOTH(IGNORE + ", " + PER_INDEX);

    private final String fields;

    JobKind(String fields) {
      this.fields = fields;
    }
  }

  /** The event that hits the gang, with the GPUs of the nodes that it fills. The first node is the one that is hit. */
  enum Disruption {
    DRAIN(45, 8, 8),
    /** Comes after the minimum run time. */
    RECLAIM(135, 8, 0),
    LOSS(45, 8, 8),
    /** One pod is drained, and all workers exit with 1. */
    CRASH(45, 1, 7);

    private final int second;
    private final int firstGpus;
    private final int secondGpus;

    Disruption(int second, int firstGpus, int secondGpus) {
      this.second = second;
      this.firstGpus = firstGpus;
      this.secondGpus = secondGpus;
    }
  }

  enum Verb {
    OPEN_SPARE,
    DRAIN,
    LOSE,
    TAINT_OUT_OF_SERVICE,
    START_OWNER,
    END_OWNER,
    CRASH
  }

  record Step(Duration at, Verb verb, DisruptionStory story) {}

  static List<DisruptionStory> all() {
    return Stream.of(Disruption.values()).flatMap(each -> Stream.of(JobKind.values()).map(job -> new DisruptionStory(job, each))).toList();
  }

  String name() {
    return (disruption + "-" + job).toLowerCase(Locale.ROOT);
  }

  String hitNode() {
    return name() + "-1";
  }

  String spareNode() {
    return name() + "-spare";
  }

  int size() {
    return disruption.firstGpus + disruption.secondGpus;
  }

  Duration start() {
    return Duration.ofSeconds(disruption.second);
  }

  List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    if (disruption != Disruption.RECLAIM) {
      steps.add(step(-5, Verb.OPEN_SPARE));
    }
    steps.addAll(switch (disruption) {
      case DRAIN -> List.of(step(0, Verb.DRAIN));
      case RECLAIM -> List.of(step(0, Verb.START_OWNER), step(90, Verb.END_OWNER));
      case LOSS -> job == JobKind.BOTH ? List.of(step(0, Verb.LOSE), step(420, Verb.TAINT_OUT_OF_SERVICE)) : List.of(step(0, Verb.LOSE));
      case CRASH -> List.of(step(0, Verb.DRAIN), step(5, Verb.CRASH));
    });
    return steps;
  }

  private Step step(int second, Verb verb) {
    return new Step(start().plusSeconds(second), verb, this);
  }

  /** Returns the namespace, the queues and the nodes. */
  String surroundings() {
    List<String> objects = new ArrayList<>(List.of("{apiVersion: v1, kind: Namespace, metadata: {name: " + name() + "}}"));
    objects.add(node(hitNode(), disruption.firstGpus, false));
    if (disruption == Disruption.RECLAIM) {
      objects.addAll(List.of(queue(name(), 0), queue(name() + "-owner", size())));
    } else {
      objects.addAll(List.of(queue(name(), size()), node(name() + "-2", disruption.secondGpus, false), node(spareNode(), 8, true)));
    }
    return objects.stream().collect(Collectors.joining("\n---\n", "---\n", "\n"));
  }

  private String node(String node, int gpus, boolean cordoned) {
    String amounts = "{cpu: '64', memory: 512Gi, pods: '110', nvidia.com/gpu: '" + gpus + "'}";
    return """
        {apiVersion: v1, kind: Node, metadata: {name: %s, labels: {%s: %s}}, spec: {unschedulable: %s},
          status: {capacity: %s, allocatable: %s, conditions: [{type: Ready, status: 'True'}]}}"""
        .formatted(node, POOL, name(), cordoned, amounts, amounts);
  }

  private String queue(String queue, int quota) {
    return """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: %s, labels: {%s: %s}}, spec: {resources: {
          cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: %d, limit: -1, overQuotaWeight: 1}}}}"""
        .formatted(queue, POOL, name(), quota);
  }

  String training() {
    return """
        ---
        {apiVersion: batch/v1, kind: Job,
          metadata: {name: train, namespace: %s, labels: {kai.scheduler/queue: %s}, annotations: {kai.scheduler/batch-min-member: '%d'}},
          spec: {completionMode: Indexed, completions: %d, parallelism: %d, %s, template: {spec: %s}}}
        """.formatted(name(), name(), size(), size(), size(), job.fields, podSpec(1));
  }

  /** Returns the pod that reclaims the gang's node. */
  String owner() {
    return "{apiVersion: v1, kind: Pod, metadata: {name: owner, namespace: %s, labels: {kai.scheduler/queue: %s-owner}}, spec: %s}"
        .formatted(name(), name(), podSpec(size()));
  }

  private static String podSpec(int gpus) {
    return "{schedulerName: berth, restartPolicy: Never, containers: [{name: main, image: example.com/train, "
        + "resources: {limits: {nvidia.com/gpu: '" + gpus + "'}}}]}";
  }
}
