package io.berth.whatif.internal.plan;

import io.berth.framework.model.SpreadConstraint;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that a plan might empty only because it cordons them first. Kubernetes taints a cordoned node, which then no longer counts in
 * a spread constraint with {@code nodeTaintsPolicy: Honor}. A solver takes the domains of a constraint as fixed, so it has to be told
 * those nodes in advance.
 *
 * <p>For example, six replicas are spread over three hosts. While {@code n1} counts as a host without replicas, no other may get a third.
 * With the taint on {@code n1}, the same search empties it.
 */
final class CordonCandidates {

  private CordonCandidates() {}

  /** Returns the topology keys of such constraints. The key with the fewest domains comes first. */
  static List<String> keys(PlanSnapshot snapshot) {
    return snapshot.nodes().stream().flatMap(CordonCandidates::occupants).flatMap(CordonCandidates::keysThatHonourTaints).distinct()
        .sorted()
        .sorted(Comparator.comparingLong(key -> snapshot.nodes().stream().map(node -> domainOf(node, key)).distinct().count())).toList();
  }

  /**
   * Returns the nodes that the plan leaves in use, and that a taint might let it empty, by domain: a zone leaves a spread only when all
   * its nodes are tainted. The domains with the fewest pods come first.
   */
  static List<List<String>> besides(Set<String> emptied, String key, Goal goal, PlanSnapshot snapshot) {
    Map<String, List<SnapshotNode>> byDomain = snapshot.nodes().stream().filter(node -> !emptied.contains(node.name()))
        .filter(node -> goal.wantsEmpty(node) && occupants(node).allMatch(pod -> pod.pin() == null))
        .collect(Collectors.groupingBy(node -> domainOf(node, key), TreeMap::new, Collectors.toList()));
    return byDomain.values().stream()
        .filter(nodes -> nodes.stream().flatMap(CordonCandidates::occupants).flatMap(CordonCandidates::keysThatHonourTaints)
            .anyMatch(key::equals))
        .sorted(Comparator.comparingLong(nodes -> nodes.stream().flatMap(CordonCandidates::occupants).count()))
        .map(nodes -> nodes.stream().map(SnapshotNode::name).toList()).toList();
  }

  private static String domainOf(SnapshotNode node, String key) {
    return node.info().labels().getOrDefault(key, "");
  }

  private static Stream<SnapshotPod> occupants(SnapshotNode node) {
    return node.pods().stream().filter(SnapshotPod::occupiesNode);
  }

  private static Stream<String> keysThatHonourTaints(SnapshotPod pod) {
    return pod.replacement().topologySpreadConstraints().stream()
        .filter(constraint -> constraint.honorNodeTaints() && constraint.whenUnsatisfiable().equals(SpreadConstraint.DO_NOT_SCHEDULE))
        .map(SpreadConstraint::topologyKey);
  }
}
