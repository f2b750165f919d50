package io.berth.scheduler;

import io.berth.framework.model.NodeInfo;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The total scores of all nodes that fit a pod. Immutable. */
public final class NodeRanking {
  private final List<NodeInfo> nodes;
  private final long[] totals;

  NodeRanking(List<NodeInfo> nodes, long[] totals) {
    this.nodes = nodes;
    this.totals = totals;
  }

  /** Returns the first of the nodes with the highest score; empty if no node fits. */
  public Optional<String> best() {
    int best = 0;
    for (int i = 1; i < nodes.size(); i++) {
      best = totals[i] > totals[best] ? i : best;
    }
    return nodes.isEmpty() ? Optional.empty() : Optional.of(nodes.get(best).name());
  }

  /** Returns the node's score; empty if the node is unknown or does not fit. Takes linear time. */
  public OptionalLong scoreOf(String nodeName) {
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i).name().equals(nodeName)) {
        return OptionalLong.of(totals[i]);
      }
    }
    return OptionalLong.empty();
  }
}
