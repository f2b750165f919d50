package io.berth.examples.points;

import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementFeasiblePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import java.util.List;

/** Accepts a placement only if the gang leaves one of its nodes unused. */
public final class SpareNode implements PlacementFeasiblePlugin {
  @Override
  public String name() {
    return "SpareNode";
  }

  @Override
  public Status placementFeasible(PodGroupInfo group, Placement placement, List<PodInfo> placed) {
    long used = placed.stream().map(PodInfo::nodeName).distinct().count();
    return used < placement.nodes().size() ? Status.SUCCESS : Status.unschedulable("no spare node would be left");
  }
}
