package io.berth.whatif.internal.input;

import static java.util.Objects.requireNonNullElseGet;

import io.berth.framework.internal.PodConditions;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.time.Instant;

/**
 * Gives an age to the running pods that have no times, for an answer about the present. If such a pod had only just started, the default
 * minimum run time would keep it in place.
 */
public final class UndatedPods {
  private static final Duration AGE = Duration.ofMinutes(5);

  private UndatedPods() {}

  /** Changes the pods of the input. */
  public static void date(SimulationInput input, Instant now) {
    input.running().forEach(manifest -> date((Pod) manifest.object(), now.minus(AGE)));
  }

  private static void date(Pod pod, Instant boundAt) {
    PodStatus status = requireNonNullElseGet(pod.getStatus(), PodStatus::new);
    if (pod.getMetadata().getCreationTimestamp() == null && status.getStartTime() == null
        && PodConditions.find(pod, "PodScheduled") == null) {
      pod.setStatus(status.edit().addNewCondition().withType("PodScheduled").withStatus("True")
          .withLastTransitionTime(boundAt.toString()).endCondition().build());
    }
  }
}
