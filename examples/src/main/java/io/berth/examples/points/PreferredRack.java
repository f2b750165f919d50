package io.berth.examples.points;

import io.berth.framework.CycleState;
import io.berth.framework.PreScorePlugin;
import io.berth.framework.ScorePlugin;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.List;

/** Prefers the nodes of the rack that a pod's label {@code preferred-rack} names. */
public final class PreferredRack implements PreScorePlugin, ScorePlugin {
  private static final StateKey.Immutable<String> RACK = StateKey.ofImmutable("PreferredRack");

  @Override
  public String name() {
    return "PreferredRack";
  }

  @Override
  public Status preScore(CycleState state, PodInfo pod, List<NodeInfo> nodes) {
    String rack = pod.labels().get("preferred-rack");
    if (rack == null) {
      return Status.SKIP;
    }
    state.write(RACK, rack);
    return Status.SUCCESS;
  }

  @Override
  public long score(CycleState state, PodInfo pod, NodeInfo node) {
    return state.read(RACK).equals(node.labels().get("rack")) ? MAX_NODE_SCORE : 0;
  }
}
