package io.berth.simulator.controllers;

import io.berth.objects.internal.Beans;
import io.berth.objects.internal.ObjectTimes;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.Jobs;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicy;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyOnExitCodesRequirement;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyOnPodConditionsPattern;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRule;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether and when a Job's pod has failed, and what the Job's {@code podFailurePolicy} makes of that. Pure.
 *
 * <p>Source: pkg/controller/job (pod_failure_policy.go, backoff_utils.go), v1.38.0-rc.0.
 */
final class PodFailures {
  /** The action of the first rule that matches a failed pod, and the message with which that rule would fail the Job. */
  record Verdict(@Nullable String action, String message) {
    boolean counts() {
      return !"Ignore".equals(action);
    }

    boolean failsIndex() {
      return "FailIndex".equals(action);
    }

    boolean failsJob() {
      return "FailJob".equals(action);
    }
  }

  private PodFailures() {}

  static boolean hasFailed(Job job, Pod pod) {
    return PodPhases.of(pod).equals("Failed")
        || (PodRules.isTerminating(pod) && !PodPhases.isFinished(pod) && !Jobs.awaitsTermination(job.getSpec()));
  }

  static Verdict judge(Job job, Pod pod) {
    PodFailurePolicy policy = job.getSpec().getPodFailurePolicy();
    List<PodFailurePolicyRule> rules = policy == null ? List.of() : policy.getRules();
    for (int i = 0; i < rules.size(); i++) {
      PodFailurePolicyRule rule = rules.get(i);
      Optional<String> match =
          rule.getOnExitCodes() == null ? matchConditions(rule.getOnPodConditions(), pod) : matchExitCodes(rule.getOnExitCodes(), pod);
      if (match.isPresent()) {
        return new Verdict(rule.getAction(), match.get() + " matching " + rule.getAction() + " rule at index " + i);
      }
    }
    return new Verdict("Count", "");
  }

  private static Optional<String> matchConditions(List<PodFailurePolicyOnPodConditionsPattern> patterns, Pod pod) {
    return pod.getStatus().getConditions().stream()
        .filter(condition -> patterns.stream().anyMatch(pattern -> Objects.equals(pattern.getType(), condition.getType())
            && Objects.requireNonNullElse(pattern.getStatus(), "True").equals(condition.getStatus())))
        .findFirst()
        .map(condition -> "Pod " + name(pod) + " has condition " + condition.getType());
  }

  private static Optional<String> matchExitCodes(PodFailurePolicyOnExitCodesRequirement wanted, Pod pod) {
    for (ContainerStatus container : containers(pod).toList()) {
      int code = end(container).map(ContainerStateTerminated::getExitCode).orElse(0);
      boolean named = wanted.getContainerName() == null || wanted.getContainerName().equals(container.getName());
      if (code != 0 && named && (wanted.getValues().contains(code) ? "In" : "NotIn").equals(wanted.getOperator())) {
        return Optional.of("Container " + container.getName() + " for pod " + name(pod) + " failed with exit code " + code);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the time from which a pod's backoff counts: when its last container ended, else when it became unready, else when it was
   * deleted, or created if its kubelet has rejected it. So the backoff for a pod of a lost node is mostly over when the pod is evicted.
   * It is empty for a pod of which a script or test has set only the phase.
   */
  static Optional<Instant> finishTime(Pod pod) {
    List<Optional<String>> ends = containers(pod).map(each -> end(each).map(ContainerStateTerminated::getFinishedAt)).toList();
    if (!pod.getStatus().getContainerStatuses().isEmpty() && ends.stream().allMatch(Optional::isPresent)) {
      return ends.stream().flatMap(Optional::stream).map(Instant::parse).max(Comparator.naturalOrder());
    }
    PodCondition ready = PodRules.condition(pod, "Ready");
    if (ready != null && "False".equals(ready.getStatus()) && ready.getLastTransitionTime() != null) {
      return Optional.of(Instant.parse(ready.getLastTransitionTime()));
    }
    return ObjectTimes.startOfTermination(pod)
        .or(() -> Optional.ofNullable(pod.getStatus().getReason()).map(rejected -> pod.getMetadata().getCreationTimestamp())
            .map(Instant::parse));
  }

  /** Returns the state in which a finalizer would have kept a pod that was just removed. If it still ran, its containers were killed. */
  static Pod afterRemoval(Pod pod, Instant now) {
    if (PodPhases.isFinished(pod)) {
      return pod;
    }
    String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
    Pod last = Beans.shallow(pod);
    last.setMetadata(Beans.shallow(pod.getMetadata()));
    last.getMetadata().setDeletionTimestamp(time);
    last.getMetadata().setDeletionGracePeriodSeconds(0L);
    PodStatus status = Beans.shallow(pod.getStatus());
    status.setPhase("Failed");
    if (!PodRules.nodeName(pod).isEmpty()) {
      status.setContainerStatuses(PodRules.exited(pod, PodRules.KILLED, time));
    }
    last.setStatus(status);
    return last;
  }

  /** Returns how often the containers of the unfinished pods have been restarted. */
  static long restarts(List<Pod> pods) {
    return pods.stream().filter(pod -> !PodPhases.isFinished(pod)).flatMap(PodFailures::containers)
        .mapToLong(container -> Objects.requireNonNullElse(container.getRestartCount(), 0)).sum();
  }

  private static Stream<ContainerStatus> containers(Pod pod) {
    return Stream.concat(pod.getStatus().getContainerStatuses().stream(), pod.getStatus().getInitContainerStatuses().stream());
  }

  private static Optional<ContainerStateTerminated> end(ContainerStatus container) {
    return Optional.ofNullable(container.getState() == null ? null : container.getState().getTerminated());
  }

  private static String name(Pod pod) {
    return ObjectKey.of(pod).namespace() + "/" + pod.getMetadata().getName();
  }
}
