package io.berth.examples.points;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;

/** Keeps a pod with a label such as {@code racks=a.b} on the nodes of those racks. */
public final class AllowedRacks implements PreFilterPlugin, FilterPlugin {
  private static final StateKey.Immutable<List<String>> RACKS = StateKey.ofImmutable("AllowedRacks");
  private static final Status OTHER_RACK = Status.unresolvable("node(s) are in another rack");

  @Override
  public String name() {
    return "AllowedRacks";
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    String racks = pod.labels().get("racks");
    if (racks == null) {
      return PreFilterDecision.skip();
    }
    state.write(RACKS, List.of(racks.split("[.]")));
    return PreFilterDecision.allNodes();
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return state.read(RACKS).contains(node.labels().getOrDefault("rack", "")) ? Status.SUCCESS : OTHER_RACK;
  }
}
