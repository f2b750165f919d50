package io.berth.examples.points;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import java.util.List;

/** Holds a pod while it has the label {@code hold}. */
public final class OnHold implements PreEnqueuePlugin, EnqueueExtensions {
  @Override
  public String name() {
    return "OnHold";
  }

  @Override
  public Status preEnqueue(PodInfo pod) {
    return pod.labels().containsKey("hold") ? Status.unresolvable("remove the label hold to start the pod") : Status.SUCCESS;
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(ClusterEventWithHint.on(EventResource.TARGET_POD, ActionType.UPDATE_POD_LABEL));
  }
}
