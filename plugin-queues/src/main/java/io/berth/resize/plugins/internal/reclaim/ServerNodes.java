package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Snapshot;
import io.berth.framework.disruption.internal.VictimPrice;
import io.berth.framework.internal.ServerPacking;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.selector.NodeTaint;
import io.berth.resize.plugins.internal.limits.CheaperVictims;
import io.berth.resize.plugins.internal.search.Choice;
import io.berth.resize.plugins.internal.search.PricedUnit;
import io.berth.resize.plugins.internal.search.VictimSearch;
import java.util.List;
import java.util.function.Function;

/**
 * Moves the reclaim of a server to the node where servers hold the most GPUs, unless that loses much more work. It starts with the cheapest
 * choice, and repeats the search among the units of nodes with more such GPUs until the result is too dear.
 *
 * <p>For example, the cheapest victim loses two GPU-hours on a node without servers. Another loses three beside two replicas, and a third
 * loses nine beside six replicas. The new replica takes the second.
 */
final class ServerNodes {
  private final ServerPacking packing;
  private final Snapshot snapshot;
  private final PodInfo pod;

  ServerNodes(ServerPacking packing, Snapshot snapshot, PodInfo pod) {
    this.packing = packing;
    this.snapshot = snapshot;
    this.pod = pod;
  }

  /** Returns a choice among these units that is nearer to other servers, or else the cheapest choice. */
  Choice insteadOf(Choice cheapest, List<PricedUnit> units, Function<List<PricedUnit>, VictimSearch.Result> search) {
    if (cheapest.units().isEmpty() || packing.serverGpusOf(pod) == 0 || hasOwnPreferences()) {
      return cheapest;
    }
    Choice best = cheapest;
    List<PricedUnit> candidates = units.stream().filter(unit -> isAffordable(unit.price(), cheapest.price())).toList();
    while (true) {
      long reached = serverGpusAt(best);
      candidates = candidates.stream().filter(unit -> unit.nodes().stream().anyMatch(node -> serverGpusOn(node) > reached)).toList();
      Choice next = candidates.isEmpty() ? null : search.apply(candidates).choice();
      if (next == null || serverGpusAt(next) <= reached || !isAffordable(next.price(), cheapest.price())) {
        return best;
      }
      best = next;
    }
  }

  /** A search does not score nodes. So it could lose more work for a node that the pod would rather avoid. */
  private boolean hasOwnPreferences() {
    return !pod.preferredNodeAffinity().isEmpty() || !pod.preferredAffinityTerms().isEmpty() || !pod.preferredAntiAffinityTerms().isEmpty()
        || pod.topologySpreadConstraints().stream().anyMatch(spread -> spread.whenUnsatisfiable().equals(SpreadConstraint.SCHEDULE_ANYWAY));
  }

  private static boolean isAffordable(VictimPrice price, VictimPrice cheapest) {
    return price.lastResorts() <= cheapest.lastResorts() && price.highestPriority() <= cheapest.highestPriority()
        && !CheaperVictims.isMuchLess(cheapest.loss(), price.loss());
  }

  private long serverGpusAt(Choice choice) {
    return serverGpusOn(choice.placed().get(0).nodeName());
  }

  /** The servers of a node with a {@code PreferNoSchedule} taint attract only pods that tolerate it. */
  private long serverGpusOn(String name) {
    NodeInfo node = snapshot.node(name);
    return node == null || pod.tolerations().firstUntolerated(node.taints(), NodeTaint::discouragesScheduling) != null ? 0
        : packing.serverGpusOn(node);
  }
}
