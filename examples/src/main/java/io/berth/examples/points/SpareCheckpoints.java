package io.berth.examples.points;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import java.util.List;

/** Protects a pod from preemptors while it has the label {@code saving}. */
public final class SpareCheckpoints implements PreemptionExtensions, EnqueueExtensions {
  @Override
  public String name() {
    return "SpareCheckpoints";
  }

  @Override
  public VictimEligibility victimsOf(PodInfo preemptor) {
    return (pod, victim, node) -> victim.labels().containsKey("saving")
        ? PreemptionEligibility.notEligible("a checkpoint is being written")
        : PreemptionEligibility.ELIGIBLE;
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.on(EventResource.ASSIGNED_POD, ActionType.UPDATE_POD_LABEL));
  }
}
