package io.berth.examples.points;

import io.berth.framework.Handle;
import io.berth.framework.PostFilterResult;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupState;
import java.util.List;

/** Publishes the size of a gang that does not fit, for an autoscaler that reads the scheduler's metrics. */
public final class AskForNodes implements PodGroupPostFilterPlugin {
  private final Gauge members;

  public AskForNodes(Handle handle) {
    members = handle.metrics().gauge("last_unfit_gang_members", "Pending members of the last gang that did not fit.");
  }

  @Override
  public String name() {
    return "AskForNodes";
  }

  @Override
  public PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> tried) {
    members.set(group.pending().size());
    return PostFilterResult.unschedulable("more nodes have been requested");
  }
}
