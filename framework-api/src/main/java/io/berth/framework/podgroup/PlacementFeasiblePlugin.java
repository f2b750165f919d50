package io.berth.framework.podgroup;

import io.berth.framework.Plugin;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * Accepts or rejects a placement in which a group or subgroup has reached its minimum. A rejected group is retried on the events that the
 * plugin registers.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface PlacementFeasiblePlugin extends Plugin {
  /**
   * Returns success or a rejection. Called once for each such placement.
   *
   * @param placed the members that the search has placed there, with their nodes
   */
  Status placementFeasible(PodGroupInfo group, Placement placement, List<PodInfo> placed);
}
