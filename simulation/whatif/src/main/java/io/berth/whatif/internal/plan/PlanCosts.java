package io.berth.whatif.internal.plan;

import io.berth.framework.FeatureGates;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.selector.NodeTaint;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.whatif.result.PlanCost;
import io.berth.whatif.result.PlanCost.Kind;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The comparison of a cluster before and after a plan, for what Kubernetes checks only when a pod arrives, or does not check. */
final class PlanCosts {
  private final PlanSnapshot snapshot;
  private final Map<SnapshotPod, String> changes;
  private final Set<String> emptied;
  private final boolean comparisonOperators;
  private final Map<List<Object>, Map<String, Integer>> counts = new HashMap<>();
  private final Set<PlanCost> costs = new LinkedHashSet<>();

  private PlanCosts(PlanSnapshot snapshot, Map<SnapshotPod, String> changes, Set<String> emptied, FeatureGates gates) {
    this.snapshot = snapshot;
    this.changes = changes;
    this.emptied = emptied;
    comparisonOperators = gates.enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
  }

  /** Takes the new node of each pod that changes, which is empty for a pod that loses its node. */
  static List<PlanCost> of(PlanSnapshot snapshot, Map<SnapshotPod, String> changes, Set<String> emptied, FeatureGates gates) {
    var comparison = new PlanCosts(snapshot, changes, emptied, gates);
    if (!changes.isEmpty()) {
      List<SnapshotPod> running = snapshot.pods().stream().filter(pod -> !pod.isPending() && pod.occupiesNode()).toList();
      comparison.addDowntime(running);
      running.stream().filter(pod -> comparison.node(pod, true) != null).forEach(comparison::addRulesOf);
    }
    return List.copyOf(comparison.costs);
  }

  private void addDowntime(List<SnapshotPod> running) {
    running.stream()
        .filter(pod -> isReady(pod.info()))
        .collect(Collectors.groupingBy(pod -> Pods.rootWorkload(pod.info()), TreeMap::new, Collectors.toList()))
        .forEach((workload, pods) -> {
          if (pods.stream().allMatch(changes::containsKey)) {
            boolean returns = pods.stream().anyMatch(pod -> node(pod, true) != null);
            String which = pods.size() == 1 ? "its only ready pod is evicted" : "all its " + pods.size() + " ready pods are evicted";
            costs.add(new PlanCost(Kind.DOWNTIME, workload, "has no ready replica " + (returns ? "meanwhile: " : "afterwards: ") + which));
          }
        });
  }

  private static boolean isReady(PodInfo pod) {
    var status = pod.pod().getStatus();
    return status == null || status.getConditions().stream().noneMatch(c -> "Ready".equals(c.getType()) && !"True".equals(c.getStatus()));
  }

  private void addRulesOf(SnapshotPod pod) {
    PodInfo info = pod.info();
    for (AffinityTerm term : info.requiredAffinityTerms()) {
      if (neighbours(pod, term, false) > 0 && neighbours(pod, term, true) == 0) {
        add(Kind.BROKEN_RULE, pod, "loses the pods that its required affinity asks for in its " + term.topologyKey());
      }
    }
    info.preferredAffinityTerms().stream()
        .filter(each -> neighbours(pod, each.term(), false) > 0 && neighbours(pod, each.term(), true) == 0)
        .forEach(each -> add(Kind.LOST_PREFERENCE, pod, "loses the pods that it prefers in its " + each.term().topologyKey()));
    info.preferredAntiAffinityTerms().stream()
        .filter(each -> neighbours(pod, each.term(), true) > neighbours(pod, each.term(), false))
        .forEach(each -> add(Kind.LOST_PREFERENCE, pod, "shares its " + each.term().topologyKey() + " with pods that it prefers to avoid"));
    info.topologySpreadConstraints().forEach(constraint -> addSpread(info, constraint));
    if (changes.containsKey(pod)) {
      addNodePreferences(pod, Objects.requireNonNull(node(pod, false)), Objects.requireNonNull(node(pod, true)));
    }
  }

  private void addNodePreferences(SnapshotPod pod, NodeInfo from, NodeInfo to) {
    PodInfo info = pod.replacement();
    if (info.preferredNodeAffinity().score(to.name(), to.labels()) < info.preferredNodeAffinity().score(from.name(), from.labels())) {
      add(Kind.LOST_PREFERENCE, pod, "leaves a node that its node affinity prefers, for " + to.name());
    }
    NodeTaint taint = info.tolerations().firstUntolerated(to.taints(), NodeTaint::discouragesScheduling, comparisonOperators);
    if (taint != null && !from.taints().contains(taint)) {
      add(Kind.LOST_PREFERENCE, pod, "moves to " + to.name() + ", which has the taint " + taint);
    }
  }

  private void addSpread(PodInfo pod, SpreadConstraint constraint) {
    int skew = skew(pod, constraint, true);
    if (skew > Math.max(constraint.maxSkew(), skew(pod, constraint, false))) {
      Kind kind = constraint.whenUnsatisfiable().equals(SpreadConstraint.DO_NOT_SCHEDULE) ? Kind.BROKEN_RULE : Kind.LOST_PREFERENCE;
      String text = "ends with a skew of " + skew + " over " + constraint.topologyKey() + ", where maxSkew is " + constraint.maxSkew();
      costs.add(new PlanCost(kind, Pods.rootWorkload(pod), text));
    }
  }

  /** Emptied nodes are about to be removed, so they are no domains afterwards. */
  private int skew(PodInfo pod, SpreadConstraint constraint, boolean after) {
    Map<String, Integer> domains = counts.computeIfAbsent(List.of(pod.namespace(), constraint, pod.requiredNodeAffinity(), after), key -> {
      Map<String, Integer> found = count(constraint.topologyKey(), after,
          other -> other.namespace().equals(pod.namespace()) && constraint.mergedSelector().matches(other.labels()));
      snapshot.nodes().stream().map(SnapshotNode::info)
          .filter(node -> !(after && emptied.contains(node.name())) && domain(node, constraint.topologyKey()) != null)
          .filter(node -> !constraint.honorNodeAffinity() || pod.requiredNodeAffinity().matches(node.name(), node.labels()))
          .forEach(node -> found.putIfAbsent(domain(node, constraint.topologyKey()), 0));
      return found;
    });
    IntSummaryStatistics range = domains.values().stream().mapToInt(Integer::intValue).summaryStatistics();
    return domains.isEmpty() ? 0 : range.getMax() - range.getMin();
  }

  /** Counts the other pods in the pod's domain that the term selects. */
  private int neighbours(SnapshotPod pod, AffinityTerm term, boolean after) {
    Predicate<PodInfo> selected = other -> term.matches(other, snapshot.namespaceLabels(other.namespace()));
    String domain = domain(Objects.requireNonNull(node(pod, after)), term.topologyKey());
    Map<String, Integer> domains = counts.computeIfAbsent(List.of(term, after), key -> count(term.topologyKey(), after, selected));
    return domain == null ? 0 : domains.getOrDefault(domain, 0) - (selected.test(pod.info()) ? 1 : 0);
  }

  private Map<String, Integer> count(String topologyKey, boolean after, Predicate<PodInfo> selected) {
    Map<String, Integer> domains = new HashMap<>();
    for (SnapshotPod pod : snapshot.pods()) {
      NodeInfo node = pod.info().terminating() || !selected.test(pod.info()) ? null : node(pod, after);
      String domain = node == null ? null : domain(node, topologyKey);
      if (domain != null) {
        domains.merge(domain, 1, Integer::sum);
      }
    }
    return domains;
  }

  /** Every kubelet sets the label of the host name, but nodes in manifests often lack it. */
  private static @Nullable String domain(NodeInfo node, String topologyKey) {
    return node.labels().getOrDefault(topologyKey, topologyKey.equals("kubernetes.io/hostname") ? node.name() : null);
  }

  private @Nullable NodeInfo node(SnapshotPod pod, boolean after) {
    SnapshotNode node = snapshot.node(after ? changes.getOrDefault(pod, pod.node()) : pod.node());
    return node == null ? null : node.info();
  }

  private void add(Kind kind, SnapshotPod pod, String description) {
    costs.add(new PlanCost(kind, pod.toString(), description));
  }
}
