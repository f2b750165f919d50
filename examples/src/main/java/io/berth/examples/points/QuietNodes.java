package io.berth.examples.points;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NodeScoreList;
import io.berth.framework.PodNominator;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;

/** Prefers the nodes with the fewest pods, including the pods that are nominated to them. */
public final class QuietNodes implements ScorePlugin, ScoreExtensions {
  private final PodNominator nominator;

  public QuietNodes(Handle handle) {
    nominator = handle.nominator();
  }

  @Override
  public String name() {
    return "QuietNodes";
  }

  @Override
  public long score(CycleState state, PodInfo pod, NodeInfo node) {
    return (long) node.podCount() + nominator.nominatedPodsForNode(node.name()).size();
  }

  @Override
  public Status normalizeScore(CycleState state, PodInfo pod, NodeScoreList scores) {
    ScoreExtensions.defaultNormalizeScore(MAX_NODE_SCORE, true, scores); // true: the lowest count wins
    return Status.SUCCESS;
  }
}
