package io.berth.opsche.snapshot;

import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.HostPort;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.Selector;
import io.berth.framework.selector.TolerationSet;
import io.berth.opsche.snapshot.TopologyRule.Kind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The placement constraints of a snapshot, resolved to sets of pods and nodes so that no solver needs to evaluate a selector. Pods with
 * equal constraints share the work. A movable pod has the labels and constraints of its replacement; where the running pod's differ,
 * validation decides. Not thread-safe: a solver creates its own instance, off the scheduler's thread.
 */
public final class Constraints {
  private record NodeRule(RequiredNodeAffinity affinity, TolerationSet tolerations) {
    static NodeRule of(PodInfo pod) {
      return new NodeRule(pod.requiredNodeAffinity(), pod.tolerations());
    }
  }

  private record Spread(String namespace, List<SpreadConstraint> constraints, NodeRule nodeRule) {}

  private final PlanSnapshot snapshot;
  private final Map<NodeRule, BitSet> allowed = new HashMap<>();
  private final Map<List<Object>, int[]> domainCache = new HashMap<>();
  private final Map<String, Map<String, BitSet>> podsByLabel = new HashMap<>();

  /** Creates the constraints of a snapshot; they are computed on demand. */
  public Constraints(PlanSnapshot snapshot) {
    this.snapshot = snapshot;
  }

  /**
   * Returns the indexes of the usable nodes that the pod's node selector, node affinity, tolerations and volumes admit, as a new set. It
   * lacks the nodes on which the pod could only use room that is held for a job.
   */
  public BitSet allowedNodes(SnapshotPod pod) {
    BitSet admitted = (BitSet) allowed.computeIfAbsent(NodeRule.of(pod.arriving()), rule -> {
      var nodes = new BitSet();
      for (int index = 0; index < snapshot.nodes().size(); index++) {
        SnapshotNode node = snapshot.nodes().get(index);
        nodes.set(index, node.unusable() == null && matchesAffinity(pod, node) && snapshot.untoleratedTaint(pod, node) == null);
      }
      return nodes;
    }).clone();
    Set<String> reached = snapshot.admittedNodes(pod);
    for (int index = 0; reached != null && index < snapshot.nodes().size(); index++) {
      admitted.set(index, admitted.get(index) && reached.contains(snapshot.nodes().get(index).name()));
    }
    return admitted;
  }

  /** Computes the rules for required pod affinity and anti-affinity, hard topology spread and host ports. */
  public List<TopologyRule> rules() {
    List<TopologyRule> rules = new ArrayList<>();
    group(PodInfo::requiredAntiAffinityTerms).forEach((term, owners) -> {
      BitSet matching = matching(List.of(term));
      rules.add(new TopologyRule(Kind.APART, domains(term.topologyKey()), owners, matching, 0, 0));
      if (!matching.equals(owners)) {
        rules.add(new TopologyRule(Kind.APART, domains(term.topologyKey()), matching, owners, 0, 0));
      }
    });
    group(pod -> List.of(pod.requiredAffinityTerms())).forEach((terms, owners) -> terms
        .forEach(term -> rules.add(new TopologyRule(Kind.TOGETHER, domains(term.topologyKey()), owners, matching(terms), 0, 0))));
    group(Constraints::spread).forEach((spread, owners) -> spread.constraints().forEach(c -> rules.add(spreadRule(spread, c, owners))));
    addPortRules(rules);
    return rules;
  }

  private void addPortRules(List<TopologyRule> rules) {
    int[] eachNode = IntStream.range(0, snapshot.nodes().size()).toArray();
    Map<HostPort, BitSet> users = group(PodInfo::hostPorts);
    users.forEach((port, owners) -> {
      var conflicting = new BitSet();
      users.entrySet().stream().filter(other -> port.conflictsWith(other.getKey())).forEach(other -> conflicting.or(other.getValue()));
      rules.add(new TopologyRule(Kind.APART, eachNode, owners, conflicting, 0, 0));
    });
  }

  private static List<Spread> spread(PodInfo pod) {
    List<SpreadConstraint> hard = new ArrayList<>(pod.topologySpreadConstraints());
    hard.removeIf(constraint -> !constraint.whenUnsatisfiable().equals(SpreadConstraint.DO_NOT_SCHEDULE));
    return hard.isEmpty() ? List.of() : List.of(new Spread(pod.namespace(), hard, NodeRule.of(pod)));
  }

  private TopologyRule spreadRule(Spread spread, SpreadConstraint constraint, BitSet owners) {
    SnapshotPod owner = snapshot.pods().get(owners.nextSetBit(0));
    List<String> keys = spread.constraints().stream().map(SpreadConstraint::topologyKey).toList();
    Predicate<SnapshotNode> counted = node -> node.info().labels().keySet().containsAll(keys)
        && (!constraint.honorNodeAffinity() || matchesAffinity(owner, node))
        && (!constraint.honorNodeTaints() || snapshot.untoleratedTaint(owner, node) == null);
    int[] domains = domainCache.computeIfAbsent(
        List.of(constraint.topologyKey(), keys, constraint.honorNodeAffinity(), constraint.honorNodeTaints(), spread.nodeRule()),
        key -> domains(constraint.topologyKey(), counted));
    Selector selector = constraint.mergedSelector();
    BitSet members = selector.isEverything() // upstream counts no pod for an empty selector
        ? new BitSet()
        : select(selector, pod -> !pod.terminating() && pod.namespace().equals(spread.namespace()));
    return new TopologyRule(Kind.SPREAD, domains, owners, members, constraint.maxSkew(), constraint.minDomains());
  }

  private static boolean matchesAffinity(SnapshotPod pod, SnapshotNode node) {
    return pod.arriving().requiredNodeAffinity().matches(node.name(), node.info().labels());
  }

  private BitSet matching(List<AffinityTerm> terms) {
    return select(terms.get(0).selector(), pod -> terms.stream().allMatch(t -> t.matches(pod, snapshot.namespaceLabels(pod.namespace()))));
  }

  private BitSet select(Selector selector, Predicate<PodInfo> condition) {
    var pods = new BitSet();
    pods.set(0, snapshot.pods().size());
    selector.exactLabels().forEach((key, value) -> pods.and(byValueOf(key).getOrDefault(value, new BitSet())));
    for (int index = pods.nextSetBit(0); index >= 0; index = pods.nextSetBit(index + 1)) {
      PodInfo pod = snapshot.pods().get(index).arriving();
      pods.set(index, selector.matches(pod.labels()) && condition.test(pod));
    }
    return pods;
  }

  private Map<String, BitSet> byValueOf(String label) {
    return podsByLabel.computeIfAbsent(label, key -> group(pod -> List.of(pod.labels().getOrDefault(key, ""))));
  }

  private <K> Map<K, BitSet> group(Function<PodInfo, List<K>> keys) {
    Map<K, BitSet> groups = new LinkedHashMap<>();
    for (int index = 0; index < snapshot.pods().size(); index++) {
      for (K key : keys.apply(snapshot.pods().get(index).arriving())) {
        groups.computeIfAbsent(key, absent -> new BitSet()).set(index);
      }
    }
    return groups;
  }

  private int[] domains(String topologyKey) {
    return domainCache.computeIfAbsent(List.of(topologyKey), key -> domains(topologyKey, node -> true));
  }

  private int[] domains(String topologyKey, Predicate<SnapshotNode> counted) {
    Map<String, Integer> numbers = new HashMap<>();
    return snapshot.nodes().stream().mapToInt(node -> {
      String value = node.info().labels().get(topologyKey);
      return value == null || !counted.test(node) ? TopologyRule.NO_DOMAIN : numbers.computeIfAbsent(value, absent -> numbers.size());
    }).toArray();
  }
}
