package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.FeatureGates;
import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.selector.NodeTaint;
import io.berth.objects.internal.workloads.LongRunning;
import io.berth.queues.internal.limits.CheaperVictims;
import io.berth.queues.internal.search.Choice;
import io.berth.queues.internal.search.PricedUnit;
import io.berth.queues.internal.search.VictimSearch;
import io.berth.services.internal.ports.ServerPacking;
import io.berth.services.internal.victims.VictimPrice;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Moves the reclaim of a server to the node where servers hold the most GPUs, unless that loses much more work or evicts more pods of
 * services. It starts with the cheapest choice, and repeats the search among the units of nodes with more such GPUs until the result is
 * too dear.
 *
 * <p>For example, the cheapest victim loses two GPU-hours on a node without servers. Another loses three beside two replicas, and a third
 * loses nine beside six replicas. The new replica takes the second.
 */
final class ServerNodes {
  private final ServerPacking packing;
  private final Snapshot snapshot;
  private final PodInfo pod;
  private final Choice cheapest;
  private final boolean comparisonOperators;

  ServerNodes(ServerPacking packing, Snapshot snapshot, PodInfo pod, Choice cheapest, FeatureGates gates) {
    this.packing = packing;
    this.snapshot = snapshot;
    this.pod = pod;
    this.cheapest = cheapest;
    comparisonOperators = gates.enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
  }

  /**
   * Returns a choice among these units that is nearer to other servers, or else the cheapest choice.
   *
   * @param servesAsWell whether a choice gives the pod's claims the same alternatives as the cheapest one
   */
  Choice choose(List<PricedUnit> units, Function<List<PricedUnit>, VictimSearch.Result> search, Predicate<Choice> servesAsWell) {
    if (cheapest.units().isEmpty() || packing.serverGpusOf(pod) == 0 || hasPreferencesAboutPods()) {
      return cheapest;
    }
    Choice best = cheapest;
    List<PricedUnit> candidates = units.stream().filter(unit -> isAffordable(unit.price(), unit.unit().pods())).toList();
    Map<String, Long> attractions =
        candidates.stream().flatMap(unit -> unit.nodes().stream()).distinct().collect(Collectors.toMap(node -> node, this::attractionOf));
    while (true) {
      long reached = attractionAfter(best);
      candidates =
          candidates.stream().filter(unit -> unit.nodes().stream().anyMatch(node -> attractions.getOrDefault(node, 0L) > reached)).toList();
      Choice next = candidates.isEmpty() ? null : search.apply(candidates).choice();
      if (next == null || attractionAfter(next) <= reached || !isAffordable(next.price(), next.victims()) || !servesAsWell.test(next)) {
        return best;
      }
      best = next;
    }
  }

  /** A search does not score nodes. So it could lose more work for a node that the pod would rather avoid. */
  private boolean hasPreferencesAboutPods() {
    return !pod.preferredAffinityTerms().isEmpty() || !pod.preferredAntiAffinityTerms().isEmpty()
        || pod.topologySpreadConstraints().stream().anyMatch(spread -> spread.whenUnsatisfiable().equals(SpreadConstraint.SCHEDULE_ANYWAY));
  }

  private boolean isAffordable(VictimPrice price, List<PodInfo> victims) {
    VictimPrice least = cheapest.price();
    boolean losesNeedlessly = least.loss().gpuSeconds() == 0 && price.loss().gpuSeconds() > 0;
    return !losesNeedlessly && price.lastResorts() <= least.lastResorts() && price.highestPriority() <= least.highestPriority()
        && !CheaperVictims.isMuchLess(least.loss(), price.loss()) && podsOfServicesIn(victims) <= podsOfServicesIn(cheapest.victims());
  }

  private static long podsOfServicesIn(List<PodInfo> victims) {
    return victims.stream().filter(LongRunning::restartsAlways).count();
  }

  /** Only the servers that stay attract the pod. */
  private long attractionAfter(Choice choice) {
    String node = nodeOf(choice);
    long evicted = choice.victims().stream().filter(victim -> victim.nodeName().equals(node)).mapToLong(packing::serverGpusOf).sum();
    return Math.max(0, attractionOf(node) - evicted);
  }

  private static String nodeOf(Choice choice) {
    return choice.placed().get(0).nodeName();
  }

  /** Returns the GPUs of the node's servers, or 0 if a taint or the pod's preferred node affinity speaks against the node. */
  private long attractionOf(String name) {
    NodeInfo node = snapshot.node(name);
    if (node == null || pod.tolerations().firstUntolerated(node.taints(), NodeTaint::discouragesScheduling, comparisonOperators) != null) {
      return 0;
    }
    return affinityTo(node) < affinityTo(requireNonNull(snapshot.node(nodeOf(cheapest)))) ? 0 : packing.serverGpusOn(node);
  }

  private long affinityTo(NodeInfo node) {
    return pod.preferredNodeAffinity().score(node.name(), node.labels());
  }
}
