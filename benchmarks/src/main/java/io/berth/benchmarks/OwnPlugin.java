package io.berth.benchmarks;

import io.berth.framework.CycleState;
import io.berth.framework.FilterPlugin;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;

/** A Filter and Score plugin as a user would first write it: it reads labels of the node, and has no signatures. */
final class OwnPlugin implements FilterPlugin, ScorePlugin {
  static final String NAME = "OwnPlugin";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return node.labels().containsKey("example.com/maintenance") ? Status.unschedulable("node is in maintenance") : Status.SUCCESS;
  }

  @Override
  public long score(CycleState state, PodInfo pod, NodeInfo node) {
    return "zone-0".equals(node.labels().get(Nodes.ZONE)) ? MIN_NODE_SCORE : MAX_NODE_SCORE;
  }
}
