package io.berth.examples.points;

import io.berth.framework.Snapshot;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementScorePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import java.util.List;

/** Prefers the placement in which a gang uses the fewest nodes. */
public final class FewestNodes implements PlacementScorePlugin {
  @Override
  public String name() {
    return "FewestNodes";
  }

  @Override
  public long scorePlacement(PodGroupInfo group, Placement placement, List<PodInfo> placed, Snapshot snapshot) {
    return 100 / Math.max(1, placed.stream().map(PodInfo::nodeName).distinct().count());
  }
}
