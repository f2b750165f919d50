package io.berth.preemption;

import io.berth.framework.Handle;
import io.berth.framework.NodeChanges;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.FailureSigner;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The lowest priority on each node, so that a search for victims passes over the nodes that have none without ranking their pods. On a
 * full cluster that is the usual case. An entry lasts until its node changes, or {@link NodeChanges} names it.
 *
 * <p>Only a {@link FailureSigner} promises to report changed ranks. With any other plugin that could rank pods, every node is searched.
 */
final class LowestRanks implements NodeChanges.Listener {
  private static final int FEW = 64;

  private final Handle handle;
  private final Map<String, Entry> byNode = new HashMap<>();
  private @Nullable Boolean ranksAreReported;

  private record Entry(NodeInfo node, int priority, boolean hasTerminatingPod) {}

  LowestRanks(Handle handle) {
    this.handle = handle;
    handle.nodeChanges().addListener(this);
  }

  /** Returns false only if no pod on the node has a rank below this priority. */
  boolean mayHaveBelow(NodeInfo node, int priority, VictimRules rules) {
    return !ranksAreReported() || entry(node, rules).priority < priority;
  }

  /** Returns false only if no pod on the node is terminating. */
  boolean mayHaveTerminatingPod(NodeInfo node, VictimRules rules) {
    return !ranksAreReported() || entry(node, rules).hasTerminatingPod;
  }

  private boolean ranksAreReported() {
    if (ranksAreReported == null) { // the profile's plugins are not there yet when this is created
      ranksAreReported = handle.runner().preemptionExtensions().stream().allMatch(FailureSigner.class::isInstance);
    }
    return ranksAreReported;
  }

  @SuppressWarnings("ReferenceEquality") // a node that has changed is another object
  private Entry entry(NodeInfo node, VictimRules rules) {
    Entry entry = byNode.get(node.name());
    if (entry != null && entry.node == node) {
      return entry;
    }
    if (entry == null && byNode.size() > 2 * handle.snapshot().nodes().size() + FEW) {
      byNode.clear(); // of nodes that are gone
    }
    int lowest = Integer.MAX_VALUE;
    boolean terminating = false;
    for (PodInfo pod : node.pods()) {
      lowest = Math.min(lowest, rules.rankOf(pod).priority());
      terminating |= pod.terminating();
    }
    entry = new Entry(node, lowest, terminating);
    byNode.put(node.name(), entry);
    return entry;
  }

  @Override
  public void changed(String node) {
    byNode.remove(node);
  }

  @Override
  public void allChanged() {
    byNode.clear();
  }
}
