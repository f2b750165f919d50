package io.berth.objects.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodConditionBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The pod condition by which a scheduler reports that a deferred resize fits its node. The kubelet removes the condition when it grants the
 * resize, or when it still finds no room.
 *
 * <p>Source: pkg/scheduler/util/utils.go (IsPodResizeSchedulerEvaluationCompleted), v1.38.0-rc.0.
 */
public final class ResizeEvaluation {
  /** The condition's type. */
  public static final String CONDITION = "SchedulerEvaluationCompleted";

  private static final String REASON = "DeferredPodResize";

  private ResizeEvaluation() {}

  /** Returns whether the pod has a deferred resize, is not being deleted, and lacks the condition for its current generation. */
  public static boolean isPending(PodInfo pod) {
    if (!pod.resizeDeferred() || pod.terminating()) {
      return false;
    }
    long generation = requireNonNullElse(pod.pod().getMetadata().getGeneration(), 0L);
    return find(pod).filter(condition -> requireNonNullElse(condition.getObservedGeneration(), 0L) == generation).isEmpty();
  }

  /** Returns the condition for the current generation of a pod with a deferred resize. */
  public static PodCondition completed(PodInfo pod, Instant now) {
    return new PodConditionBuilder()
        .withType(CONDITION)
        .withStatus("True")
        .withReason(REASON)
        .withObservedGeneration(pod.pod().getMetadata().getGeneration())
        .withLastTransitionTime(find(pod).map(PodCondition::getLastTransitionTime).orElse(now.truncatedTo(ChronoUnit.SECONDS).toString()))
        .build();
  }

  private static Optional<PodCondition> find(PodInfo pod) {
    return pod.pod().getStatus().getConditions().stream()
        .filter(each -> CONDITION.equals(each.getType()) && "True".equals(each.getStatus()) && REASON.equals(each.getReason()))
        .findFirst();
  }
}
