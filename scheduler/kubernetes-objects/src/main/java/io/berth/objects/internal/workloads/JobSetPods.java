package io.berth.objects.internal.workloads;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.workloads.GangSpec.InSegment;
import io.berth.objects.internal.workloads.GangSpec.Leader;
import io.berth.objects.internal.workloads.GangSpec.Loss;
import io.berth.objects.internal.workloads.GangSpec.Order;
import io.berth.objects.internal.workloads.GangSpec.Role;
import io.berth.objects.internal.workloads.GangSpec.Seat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** JobSets, and the labels and annotations of their pods. Source: pkg/controllers/jobset_controller.go, JobSet v0.13.0. */
public final class JobSetPods implements Operator {
  public static final String KIND = "JobSet";
  public static final String EXCLUSIVE_NOTE =
      "; with " + AnnotationKeys.EXCLUSIVE_TOPOLOGY + ", a Job gets its other pods only when the first "
          + "is bound: give the Job template " + AnnotationKeys.TOPOLOGY + " and " + AnnotationKeys.REQUIRED_PLACEMENT + " instead";
  public static final String ORDER_NOTE = "; with dependsOn or InOrder, a JobSet creates its later Jobs only when the first has started: "
      + "make that one the minimum, as with " + AnnotationKeys.MIN_MEMBER + ": \"1\"";

  private static final String PREFIX = "jobset.sigs.k8s.io/";

  /** The label that names a pod's JobSet. */
  public static final String NAME_LABEL = PREFIX + "jobset-name";
  public static final String UID_LABEL = PREFIX + "jobset-uid";
  public static final String ATTEMPT_LABEL = PREFIX + "restart-attempt";
  public static final String ALL_JOBS_LABEL = PREFIX + "global-replicas";
  public static final String REPLICATED_JOB_LABEL = PREFIX + "replicatedjob-name";
  public static final String REPLICAS_LABEL = PREFIX + "replicatedjob-replicas";

  JobSetPods() {}

  @Override
  public List<ResourceKind<?>> distributedKinds() {
    return List.of(Operator.resource("jobset.x-k8s.io", "v1alpha2", KIND));
  }

  @Override
  public List<Kind> kinds() {
    return List.of(Kind.of("jobset.x-k8s.io", KIND, KindTrait.MINIMUM_IN_SPEC, KindTrait.SEVERAL_CONTROLLERS, KindTrait.REPLICATED_JOBS,
        KindTrait.SHAPES_GANG, KindTrait.NO_VOLCANO_GROUP, KindTrait.NO_SCHEDULER_PLUGINS_GROUP));
  }

  /** A TrainJob creates a JobSet, which is the gang. */
  @Override
  public GangSpec gangSpecOf(String kind, Fields object) {
    Fields spec = object.object("spec");
    boolean isInOrder = spec.object("startupPolicy").text("startupPolicyOrder").equals("InOrder");
    List<Role> roles = new ArrayList<>();
    for (Fields job : spec.objects("replicatedJobs")) {
      Order order = isInOrder && !roles.isEmpty()
          ? new Order(Set.of(roles.getLast().name()), Set.of())
          : new Order(awaitedBy(job, "Ready"), awaitedBy(job, "Complete"));
      roles.add(roleOf(job, order, PodTemplate.annotationsOf(object)));
    }
    return GangSpec.of(object, roles, Loss.DEPENDS_ON_JOB, spec.isTrue("suspend"));
  }

  private static Set<String> awaitedBy(Fields job, String status) {
    return job.objects("dependsOn").stream().filter(other -> other.text("status").equals(status)).map(other -> other.text("name"))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Role roleOf(Fields replicated, Order order, Map<String, String> ofSet) {
    Fields job = replicated.object("template");
    Fields spec = job.object("spec");
    int parallelism = spec.count("parallelism", 1);
    int completions = spec.count("completions", parallelism);
    int size = Math.min(parallelism, completions);
    Map<String, String> annotations = PodTemplate.annotationsOf(job);
    PodTemplate template = PodTemplate.of(spec.object("template")).with(job.object("metadata", "labels").texts(), Map.of());
    boolean isExclusive = isExclusive(annotations) || isExclusive(ofSet);
    return new Role(replicated.text("name"), replicated.count("replicas", 1), size, size,
        size == completions && !spec.text("completionMode").equals("NonIndexed"), template, annotations, order,
        isExclusive ? new Leader(template, true, InSegment.COUNTED) : null);
  }

  private static boolean isExclusive(Map<String, String> annotations) {
    return annotations.containsKey(AnnotationKeys.EXCLUSIVE_TOPOLOGY)
        && !annotations.containsKey(AnnotationKeys.EXCLUSIVE_BY_NODE_SELECTOR);
  }

  @Override
  public @Nullable Seat seatOf(PodInfo pod, GangSpec spec) {
    String role = pod.labels().get(REPLICATED_JOB_LABEL);
    return role == null ? null : Seat.of(role, Seat.numberIn(pod.labels(), PREFIX + "job-index", 0),
        Seat.numberIn(pod.pod().getMetadata().getAnnotations(), AnnotationKeys.COMPLETION_INDEX, -1));
  }

  @Override
  public String workloadNameOf(PodInfo pod) {
    return pod.labels().getOrDefault(NAME_LABEL, "");
  }

  /** A JobSet lets the pod's Job fail for that. */
  @Override
  public boolean restartsGroupOf(PodInfo lost, boolean hasFailed) {
    return hasFailed && isMember(lost);
  }

  /** Returns whether the pod belongs to a JobSet. */
  public static boolean isMember(PodInfo pod) {
    return pod.labels().containsKey(NAME_LABEL);
  }

  /** Returns whether JobSet's webhook refuses the other pods of this pod's Job until the first has a node. */
  public static boolean hasExclusiveTopology(PodInfo pod) {
    return isAnnotated(pod, AnnotationKeys.EXCLUSIVE_TOPOLOGY) && !isAnnotated(pod, AnnotationKeys.EXCLUSIVE_BY_NODE_SELECTOR);
  }

  /** A simulated JobSet has no Jobs whose policies could be read. */
  public static boolean isReplacedAloneInSimulation(PodInfo pod, boolean isEviction) {
    return isAnnotated(pod, AnnotationKeys.CUSTOM_REPLACED_ALONE)
        && (isEviction || "always".equals(pod.pod().getMetadata().getAnnotations().get(AnnotationKeys.CUSTOM_REPLACED_ALONE)));
  }

  private static boolean isAnnotated(PodInfo pod, String key) {
    Map<String, String> annotations = pod.pod().getMetadata().getAnnotations();
    return annotations != null && annotations.containsKey(key);
  }

  /** Returns the number of Jobs that the pod's JobSet has in the end, or 0 if that is unknown. */
  public static long jobsOf(PodInfo pod) {
    return Long.parseLong(digitsIn(pod.labels(), ALL_JOBS_LABEL));
  }

  /** Returns how often the JobSet had restarted when it created the pod. */
  public static long attemptOf(PodInfo pod) {
    return Long.parseLong(attemptIn(pod.labels()));
  }

  /** Returns {@link #attemptOf} as the label spells it. A simulation compares these texts, so there {@code 01} differs from {@code 1}. */
  public static String attemptIn(Map<String, String> labels) {
    return digitsIn(labels, ATTEMPT_LABEL);
  }

  /** Returns how many of these pods are of the latest attempt among them. The others are about to be deleted. */
  public static long countInLatestAttempt(List<PodInfo> pods) {
    long latest = pods.stream().mapToLong(JobSetPods::attemptOf).max().orElse(0);
    return pods.stream().filter(pod -> attemptOf(pod) == latest).count();
  }

  private static String digitsIn(Map<String, String> labels, String key) {
    String text = labels.getOrDefault(key, "");
    return text.matches("\\d{1,18}") ? text : "0";
  }
}
