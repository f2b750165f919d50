package io.berth.resize.plugins;

import io.berth.framework.Snapshot;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The topology domains that a pod must not enter while reclaims are in progress. There it could keep a reclaiming pod off its reserved
 * node, by that pod's hard spread constraints or by either pod's required anti-affinity.
 */
final class ReservedDomains {
  private final Map<String, Set<String>> valuesByKey = new HashMap<>();

  ReservedDomains(PodInfo pod, List<Reclaim> reclaims, Snapshot snapshot) {
    for (Reclaim reclaim : reclaims) {
      NodeInfo node = snapshot.node(reclaim.node());
      if (node != null && (hasRules(reclaim.pod()) || pod.hasRequiredAntiAffinity())) {
        spreadKeys(reclaim.pod(), pod).forEach(key -> add(key, node));
        Stream.concat(antiAffinityKeys(reclaim.pod(), pod), antiAffinityKeys(pod, reclaim.pod())).forEach(key -> add(key, node));
      }
    }
  }

  private static boolean hasRules(PodInfo pod) {
    return pod.hasRequiredAntiAffinity() || !pod.topologySpreadConstraints().isEmpty();
  }

  private static Stream<String> spreadKeys(PodInfo owner, PodInfo other) {
    return owner.topologySpreadConstraints().stream()
        .filter(constraint -> constraint.whenUnsatisfiable().equals(SpreadConstraint.DO_NOT_SCHEDULE))
        .filter(constraint -> owner.namespace().equals(other.namespace()) && constraint.mergedSelector().matches(other.labels()))
        .map(SpreadConstraint::topologyKey);
  }

  /** Queues do not watch namespaces, so a namespace selector sees only the label that every namespace has. */
  private static Stream<String> antiAffinityKeys(PodInfo owner, PodInfo other) {
    return owner.requiredAntiAffinityTerms().stream()
        .filter(term -> term.matches(other, Map.of("kubernetes.io/metadata.name", other.namespace())))
        .map(AffinityTerm::topologyKey);
  }

  private void add(String key, NodeInfo node) {
    String value = node.labels().get(key);
    if (value != null) {
      valuesByKey.computeIfAbsent(key, unused -> new HashSet<>()).add(value);
    }
  }

  boolean isEmpty() {
    return valuesByKey.isEmpty();
  }

  boolean contains(NodeInfo node) {
    return !isEmpty() && valuesByKey.entrySet().stream().anyMatch(entry -> entry.getValue().contains(node.labels().get(entry.getKey())));
  }
}
