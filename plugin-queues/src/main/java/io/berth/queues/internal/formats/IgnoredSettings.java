package io.berth.queues.internal.formats;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.queues.JobRules;
import io.berth.resize.queues.NodePools;
import io.berth.resize.queues.PodJob;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The settings of the formats of pod groups that bear on scheduling elsewhere, and have no such effect in Berth. */
public final class IgnoredSettings {
  private static final String NO_QUEUES = "Berth has no queues of Volcano; use the label kai.scheduler/queue with QueueCapacity";
  private static final String NO_NETWORK = "use a required pod affinity, or a topology in the format of KAI or Kubernetes";
  private static final String USE_BUDGET = "use a PodDisruptionBudget";
  private static final String USE_PRIORITY = "use priority classes";
  private static final String ON_OWNER = "give it to the pod's owner";

  /** With a remedy for each. A key that ends in a dash stands for all that begin with it. */
  private static final Map<String, String> VOLCANO_ANNOTATIONS = new TreeMap<>(Map.ofEntries(
      Map.entry("volcano.sh/preemptable", USE_PRIORITY),
      Map.entry("volcano.sh/task-priority", USE_PRIORITY),
      Map.entry("volcano.sh/sla-waiting-time", USE_PRIORITY),
      Map.entry("volcano.sh/cooldown-time", "use preemptMinRuntime of a queue"),
      Map.entry("volcano.sh/revocable-zone", "use a node affinity"),
      Map.entry("volcano.sh/numa-topology-policy", "only the kubelet aligns NUMA nodes"),
      Map.entry("volcano.sh/jdb-", USE_BUDGET),
      Map.entry("volcano.sh/task-topology-", "use pod affinity"),
      Map.entry("volcano.sh/network-topology-", NO_NETWORK),
      Map.entry("scheduling.volcano.sh/queue-", NO_QUEUES),
      Map.entry("scheduling.volcano.sh/group-min-", "set the minimum in a PodGroup, and name that in the pod template")));
  private static final Map<String, String> KAI_ANNOTATIONS = new TreeMap<>(Map.of(
      "kai.scheduler/segment-",
      "segments need a size, a placement, a Topology, and numbered workers in a gang that follows from the workload's spec"));
  private static final Map<String, String> KAI_OWNER_ANNOTATIONS =
      new TreeMap<>(Map.of(KaiPodGroup.MIN_MEMBER, ON_OWNER, "kai.scheduler/topology-", ON_OWNER));

  private static final String KAI_PREFIX = "kai.scheduler/";
  private static final List<String> PLACEMENTS = List.of(AnnotationKeys.REQUIRED_PLACEMENT, AnnotationKeys.PREFERRED_PLACEMENT);
  /** The keys that are read only as annotations. */
  private static final Set<String> KAI_GANG_KEYS =
      Set.of(KaiPodGroup.MIN_MEMBER, AnnotationKeys.TOPOLOGY, PLACEMENTS.get(0), PLACEMENTS.get(1),
          GroupObjects.DELAY_ANNOTATION, PodGroupSource.STALENESS_GRACE_PERIOD, AnnotationKeys.SKIP_POD_GROUPER);
  /** KAI's other annotations, which are read elsewhere, have a warning of their own, or are written by its controllers. */
  private static final Pattern KAI_OTHER_ANNOTATIONS =
      Pattern.compile("kai\\.scheduler/(safe-to-disrupt|top-owner-metadata|segment-.*|numa-placement-.*|.*-timestamp)");
  private static final String NODE_POOL = "kai.scheduler/node-pool";
  private static final String TASK_PRIORITY = "kai.scheduler/task-priority";
  private static final String PREEMPTIBILITY = "kai.scheduler/preemptibility";
  /** The labels that are read, or have a rule of their own here. */
  private static final Set<String> KAI_LABELS =
      Set.of(JobRules.DEFAULT_QUEUE_LABEL, PREEMPTIBILITY, "kai.scheduler/subgroup-name", NODE_POOL);
  /** The fields that a source reads, refuses, or has no need of. */
  private static final Set<String> VOLCANO_FIELDS =
      Set.of("minMember", "minTaskMember", "minResources", "priorityClassName", "subGroupPolicy", "networkTopology", "queue");
  private static final Set<String> SCHEDULER_PLUGINS_FIELDS = Set.of("minMember", "minResources", "scheduleTimeoutSeconds");

  private IgnoredSettings() {}

  public static Stream<String> ofVolcano(SpecObject group) {
    Map<String, Object> spec = group.getSpec();
    return Stream.of(unknown(spec, VOLCANO_FIELDS), ofVolcano(group.getMetadata()),
        when(!Set.of("", "default").contains(GroupObjects.text(spec, "queue")), "spec.queue", NO_QUEUES),
        when(hasSoftTopology(spec), "spec.networkTopology", NO_NETWORK),
        when(SubGroupPolicy.entriesOf(spec).anyMatch(IgnoredSettings::hasSoftTopology), "spec.subGroupPolicy[].networkTopology",
            NO_NETWORK))
        .flatMap(problems -> problems);
  }

  private static boolean hasSoftTopology(Map<?, ?> fields) {
    return GroupObjects.text(GroupObjects.object(fields, "networkTopology"), "mode").equals("soft");
  }

  public static Stream<String> ofVolcano(ObjectMeta object) {
    return annotations(object.getAnnotations(), VOLCANO_ANNOTATIONS);
  }

  public static Stream<String> ofSchedulerPlugins(SpecObject group) {
    return unknown(group.getSpec(), SCHEDULER_PLUGINS_FIELDS);
  }

  /** Returns the problems of a PodGroup's metadata and of one of its pods. The owners' annotations are the pod-grouper's matter. */
  public static Stream<String> ofKai(KaiPodGroup group, PodInfo pod, PodJob job, NodePools pools) {
    Map<String, String> labels = requireNonNullElse(group.getMetadata().getLabels(), Map.of());
    Stream<String> annotations = Stream.of(group.getMetadata(), pod.pod().getMetadata())
        .flatMap(meta -> Stream.ofNullable(meta.getAnnotations())).flatMap(all -> all.keySet().stream());
    return Stream.of(unreadLabels(Stream.concat(labels.keySet().stream(), pod.labels().keySet().stream())),
        misspelt(annotations), otherPool(labels, job, pools), otherPool(pod.labels(), job, pools)).flatMap(problems -> problems);
  }

  public static Stream<String> ofSpec(KaiPodGroup group) {
    KaiPodGroup.Spec spec = group.getSpec();
    Stream<Map<?, ?>> constraints = Stream.concat(Stream.ofNullable(group.getSpec().topologyConstraint()),
        Stream.ofNullable(group.getSpec().subGroups()).flatMap(List::stream).map(sub -> GroupObjects.object(sub, "topologyConstraint")));
    return Stream
        .of(invalidDelay(Collections.singletonMap(GroupObjects.DELAY_FIELD, spec.preemptionDelay()), GroupObjects.DELAY_FIELD, "spec."),
            when(constraints.anyMatch(each -> !each.isEmpty() && GroupObjects.text(each, "topology").isEmpty()
                && each.values().stream().anyMatch(level -> !Objects.toString(level, "").isEmpty())),
                "a topologyConstraint without a topology", "name a Topology in it"),
            when(Boolean.FALSE.equals(spec.markUnschedulable()), "spec.markUnschedulable", "pods that lack room are always marked"),
            when(requireNonNullElse(spec.schedulingBackoff(), -1) != -1, "spec.schedulingBackoff", "the job is retried until it fits"))
        .flatMap(problems -> problems);
  }

  /**
   * Returns the problems of a pod without a PodGroup, whose annotations and those of its owner no pod-grouper has read.
   *
   * @param hasSegments whether the pod is in a gang with segments
   */
  public static Stream<String> ofKai(PodInfo pod, PodJob job, NodePools pools, BooleanSupplier hasSegments) {
    Map<String, String> own = pod.pod().getMetadata().getAnnotations();
    Map<String, String> onlyOnPod = new HashMap<>(requireNonNullElse(own, Map.of()));
    onlyOnPod.keySet().removeAll(job.gangAnnotations().keySet());
    Stream<String> ofSegments = Stream.concat(annotations(own, KAI_ANNOTATIONS), annotations(job.topOwnerAnnotations(), KAI_ANNOTATIONS));
    return Stream.of(ofSegments.filter(_ -> !hasSegments.getAsBoolean()),
        invalidDelay(own, GroupObjects.DELAY_ANNOTATION, "the annotation "),
        invalidDelay(job.topOwnerAnnotations(), GroupObjects.DELAY_ANNOTATION, "the annotation "),
        annotations(onlyOnPod, KAI_OWNER_ANNOTATIONS), withoutTopology(job.gangAnnotations()),
        misspelt(Stream.concat(job.ownerAnnotationKeys().stream(), Stream.ofNullable(own).flatMap(all -> all.keySet().stream()))),
        unreadLabels(Stream.concat(job.ownerLabelKeys().stream(), pod.labels().keySet().stream())),
        otherPool(pod.labels(), job, pools), otherPool(job.topOwnerLabels(), job, pools), belowTheTop(pod, job))
        .flatMap(problems -> problems);
  }

  /** KAI's label of a job chooses its pool, where Berth follows the queue. That makes no difference if both agree. */
  private static Stream<String> otherPool(Map<String, String> labels, PodJob job, NodePools pools) {
    String named = labels.get(NODE_POOL);
    String actual = pools.ofQueue(job.membership().queue());
    boolean differs = named != null && !named.equals(actual) && !(named.equals("default") && actual.equals(NodePools.DEFAULT));
    return when(differs, "the label " + NODE_POOL, pools.label().isEmpty()
        ? "label the job's queue instead, and set the argument nodePoolLabel of QueueCapacity"
        : "a job runs in the node pool of its queue, so choose a queue of that pool");
  }

  /** Finds the labels that only an owner between the pod and its workload has, such as the Job of a CronJob. */
  private static Stream<String> belowTheTop(PodInfo pod, PodJob job) {
    return Stream.of(PREEMPTIBILITY, "priorityClassName")
        .filter(key -> job.ownerLabelKeys().contains(key) && !pod.labels().containsKey(key) && !job.topOwnerLabels().containsKey(key))
        .filter(key -> !(job.sources().preemptibility() + job.sources().priority()).contains("label " + key))
        .map(key -> "the label " + key + " of an owner below it is ignored; give it to the top owner, or to the pods");
  }

  private static Stream<String> withoutTopology(Map<String, String> given) {
    return PLACEMENTS.stream().filter(key -> !GroupObjects.text(given, key).isEmpty()).flatMap(
        key -> when(GroupObjects.text(given, AnnotationKeys.TOPOLOGY).isEmpty(), "the annotation " + key,
            "name a Topology in the annotation " + AnnotationKeys.TOPOLOGY + " beside it"));
  }

  /** Finds the unknown keys with KAI's prefix, and the keys of gangs with another prefix. */
  private static Stream<String> misspelt(Stream<String> keys) {
    return keys.filter(key -> key.startsWith(KAI_PREFIX)
        ? !KAI_GANG_KEYS.contains(key) && !KAI_OTHER_ANNOTATIONS.matcher(key).matches()
        : key.endsWith("batch-min-member") || PLACEMENTS.contains(KAI_PREFIX + key.substring(key.indexOf('/') + 1)))
        .distinct().sorted().map(key -> "the annotation " + printable(key)
            + (KAI_LABELS.contains(key) ? " is ignored; make it a label" : " is not known, and is ignored; check its spelling"));
  }

  private static Stream<String> unreadLabels(Stream<String> keys) {
    return keys.filter(key -> key.startsWith(KAI_PREFIX) && !KAI_LABELS.contains(key)).distinct().sorted().map(IgnoredSettings::ofLabel);
  }

  private static String ofLabel(String key) {
    if (key.equals(TASK_PRIORITY)) {
      return "the label " + key + " is ignored; give the pods that must start first a subgroup with a minimum";
    }
    return "the label " + printable(key) + (KAI_GANG_KEYS.contains(key)
        ? " is ignored; make it an annotation of the pod's owner"
        : " is not known to Berth, and is ignored");
  }

  private static Stream<String> invalidDelay(@Nullable Map<String, String> settings, String key, String kind) {
    String text = settings == null ? null : settings.get(key);
    return when(text != null && GroupObjects.parseDelay(text) == null, kind + key,
        "use a duration such as 5m, in units up to h, and between 0s and 292 years");
  }

  private static Stream<String> annotations(@Nullable Map<String, String> given, Map<String, String> ignored) {
    return given == null || given.isEmpty() ? Stream.empty() : ignored.entrySet().stream().flatMap(entry -> given.keySet().stream()
        .filter(key -> entry.getKey().endsWith("-") ? key.startsWith(entry.getKey()) : key.equals(entry.getKey())).sorted().limit(1)
        .map(key -> "the annotation " + printable(key) + " is ignored; " + entry.getValue()));
  }

  private static Stream<String> unknown(Map<String, Object> spec, Set<String> known) {
    return spec.keySet().stream().filter(name -> !known.contains(name)).sorted()
        .map(name -> "spec." + printable(name) + " is not known, and is ignored; check its spelling");
  }

  private static Stream<String> when(boolean isSet, String field, String remedy) {
    return isSet ? Stream.of(field + " is ignored; " + remedy) : Stream.empty();
  }

  private static String printable(String name) {
    return name.replaceAll("[^!-~]", "?");
  }
}
