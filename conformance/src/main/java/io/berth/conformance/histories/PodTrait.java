package io.berth.conformance.histories;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;

/** What a theme gives a pod: its claims, its preemption policy. A record, whose text says what it is. */
public interface PodTrait {
  /** Writes it into the pod, which has everything else already. */
  void applyTo(PodBuilder pod);

  /** Creates the objects that the pod refers to, just before the pod. */
  default void prepare(RunningHistory history, Pod pod) {}

  /** Plainer traits, each strictly plainer; none at all is tried without being asked. */
  default List<PodTrait> simpler() {
    return List.of();
  }
}
