package io.berth.framework.internal;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the conditions of a pod, whose status may be absent. */
public final class PodConditions {
  private PodConditions() {}

  public static @Nullable PodCondition find(Pod pod, String type) {
    if (pod.getStatus() != null && pod.getStatus().getConditions() != null) {
      for (PodCondition condition : pod.getStatus().getConditions()) {
        if (type.equals(condition.getType())) {
          return condition;
        }
      }
    }
    return null;
  }

  public static Optional<PodCondition> ifTrue(Pod pod, String type) {
    return Optional.ofNullable(find(pod, type)).filter(condition -> "True".equals(condition.getStatus()));
  }

  /** Returns when the pod was bound, by the API server's clock, unless that time is absent or invalid. */
  public static Optional<Instant> boundAt(Pod pod) {
    return ifTrue(pod, "PodScheduled").map(PodCondition::getLastTransitionTime).flatMap(Timestamps::parse);
  }

  /** Returns the message that a scheduler has written. */
  public static Optional<String> schedulerMessage(Pod pod) {
    return Optional.ofNullable(find(pod, "PodScheduled")).map(PodCondition::getMessage);
  }

  /** Returns whether the pod's status shows that a scheduler has preempted it. */
  public static boolean isPreempted(Pod pod) {
    PodCondition condition = find(pod, "DisruptionTarget");
    return condition != null && "True".equals(condition.getStatus()) && "PreemptionByScheduler".equals(condition.getReason());
  }
}
