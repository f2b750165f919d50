package io.berth.simulator.controllers;

import io.berth.simulator.internal.ClusterKinds;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The labels, completion indexes and failure policy of a Job's pods. Pure.
 *
 * <p>Source: pkg/controller/job (indexed_job_utils.go, pod_failure_policy.go) and pkg/registry/batch/job/strategy.go, v1.38.0-rc.0.
 */
final class JobPods {
  private static final String INDEX = "batch.kubernetes.io/job-completion-index";
  private static final Pattern INTERVAL = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9}))?");

  private JobPods() {}

  static boolean isIndexed(Job job) {
    return "Indexed".equals(job.getSpec().getCompletionMode());
  }

  /** Returns the pods to create; those of an indexed Job get the lowest indexes that are neither present nor completed. */
  static List<Pod> next(Job job, int count, List<Pod> present, BitSet completed) {
    if (!isIndexed(job)) {
      return Stream.generate(() -> pod(job)).limit(count).toList();
    }
    var taken = (BitSet) completed.clone();
    present.forEach(pod -> index(pod).ifPresent(taken::set));
    int end = Objects.requireNonNullElse(job.getSpec().getCompletions(), Integer.MAX_VALUE);
    return IntStream.iterate(taken.nextClearBit(0), index -> index < end, index -> taken.nextClearBit(index + 1))
        .limit(count)
        .mapToObj(index -> indexedPod(job, Integer.toString(index)))
        .toList();
  }

  /** An API server adds these labels to the template; the in-memory cluster does not. */
  private static Pod pod(Job job) {
    Pod pod = Owned.pod(job.getSpec().getTemplate(), job, ClusterKinds.JOBS);
    if (!Objects.requireNonNullElse(job.getSpec().getManualSelector(), false)) {
      for (String prefix : List.of("batch.kubernetes.io/", "")) {
        Owned.addLabel(pod, prefix + "controller-uid", job.getMetadata().getUid());
        Owned.addLabel(pod, prefix + "job-name", job.getMetadata().getName());
      }
    }
    return pod;
  }

  private static Pod indexedPod(Job job, String index) {
    Pod pod = pod(job);
    Owned.addLabel(pod, INDEX, index);
    pod.getMetadata().setAnnotations(Owned.with(pod.getMetadata().getAnnotations(), INDEX, index));
    pod.getMetadata().setGenerateName(job.getMetadata().getName() + "-" + index + "-");
    return pod;
  }

  static OptionalInt index(Pod pod) {
    String label = Owned.orEmpty(pod.getMetadata().getLabels()).get(INDEX);
    return parse(label == null ? Owned.orEmpty(pod.getMetadata().getAnnotations()).get(INDEX) : label).stream().findFirst();
  }

  /** Reads indexes such as {@code 1,3-5}. */
  static BitSet parse(@Nullable String text) {
    var indexes = new BitSet();
    INTERVAL.matcher(Objects.toString(text, "")).results().forEach(interval -> {
      int first = Integer.parseInt(interval.group(1));
      int last = interval.group(2) == null ? first : Integer.parseInt(interval.group(2));
      indexes.set(first, Math.max(first, last) + 1);
    });
    return indexes;
  }

  static @Nullable String format(BitSet indexes) {
    var text = new StringJoiner(",");
    for (int first = indexes.nextSetBit(0); first >= 0; first = indexes.nextSetBit(indexes.nextClearBit(first))) {
      int last = indexes.nextClearBit(first) - 1;
      text.add(first == last ? Integer.toString(first) : first + "-" + last);
    }
    return indexes.isEmpty() ? null : text.toString();
  }

  /** Returns whether the first failure rule that matches a condition of the pod is {@code Ignore}. */
  static boolean isFailureIgnored(Job job, Pod pod) {
    return Stream.ofNullable(job.getSpec().getPodFailurePolicy())
        .flatMap(policy -> policy.getRules().stream())
        .filter(rule -> rule.getOnPodConditions().stream().anyMatch(pattern -> has(pod, pattern.getType(), pattern.getStatus())))
        .findFirst()
        .filter(rule -> "Ignore".equals(rule.getAction()))
        .isPresent();
  }

  private static boolean has(Pod pod, @Nullable String type, @Nullable String status) {
    PodCondition condition = type == null ? null : PodRules.condition(pod, type);
    return condition != null && Objects.requireNonNullElse(status, "True").equals(condition.getStatus());
  }
}
