package io.berth.framework.podgroup;

import io.berth.framework.Plugin;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.List;

/**
 * Accepts or rejects a placement in which a group or subgroup has reached its minimum. A rejected group is retried on the events that the
 * plugin registers.
 *
 * <p>Use it for a rule about all members together, which a Filter cannot express. It is called on the scheduler's thread, also in trials,
 * so it must be quick and have no side effects. After a rejection the other {@linkplain PlacementGeneratePlugin placements} still count,
 * but the members are not tried on other nodes of this one. After an exception the attempt fails, and the group is tried again after its
 * backoff.
 *
 * <pre>{@code
 * public final class SpareNode implements PlacementFeasiblePlugin {
 *   @Override
 *   public String name() {
 *     return "SpareNode";
 *   }
 *
 *   @Override
 *   public Status placementFeasible(PodGroupInfo group, Placement placement, List<PodInfo> placed) {
 *     long used = placed.stream().map(PodInfo::nodeName).distinct().count();
 *     return used < placement.nodes().size() ? Status.SUCCESS : Status.unschedulable("no spare node would be left");
 *   }
 * }
 * }</pre>
 *
 * <p>{@code PlacementContract} tests a plugin.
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
