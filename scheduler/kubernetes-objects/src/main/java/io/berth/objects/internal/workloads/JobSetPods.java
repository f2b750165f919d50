package io.berth.objects.internal.workloads;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.AnnotationKeys;
import java.util.List;
import java.util.Map;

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
  public List<Kind> kinds() {
    return List.of(Kind.of("jobset.x-k8s.io", KIND, KindTrait.MINIMUM_IN_SPEC, KindTrait.SEVERAL_CONTROLLERS, KindTrait.REPLICATED_JOBS,
        KindTrait.NO_VOLCANO_GROUP, KindTrait.NO_SCHEDULER_PLUGINS_GROUP));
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
