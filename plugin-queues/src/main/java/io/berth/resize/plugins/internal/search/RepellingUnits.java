package io.berth.resize.plugins.internal.search;

import io.berth.framework.disruption.internal.VictimPrice;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The units that may keep a pod out of one topology domain, by an anti-affinity of either side or by a spread constraint of the pod. This
 * is a guess from labels alone, which trials confirm.
 */
record RepellingUnits(String topologyKey, String value, List<PricedUnit> units) {
  private static final String HOSTNAME = "kubernetes.io/hostname";

  /** Returns those of each domain that is larger than one node, if it has any. */
  static List<RepellingUnits> cheapestFirst(PodInfo pod, Offer offer) {
    List<SpreadConstraint> spread = SpreadLimit.constraintsOf(pod, offer.inventory.handle);
    boolean hasRules = pod.hasRequiredAntiAffinity() || !spread.isEmpty();
    Map<List<String>, List<PricedUnit>> byDomain = new LinkedHashMap<>();
    for (PricedUnit unit : offer.where(each -> hasRules || each.firstPod().hasRequiredAntiAffinity())) {
      unit.pods().stream().flatMap(other -> domainsClosedBy(other.info(), pod, spread, offer)).distinct()
          .forEach(domain -> byDomain.computeIfAbsent(domain, unused -> new ArrayList<>()).add(unit));
    }
    return byDomain.entrySet().stream().map(domain -> new RepellingUnits(domain.getKey().get(0), domain.getKey().get(1), domain.getValue()))
        .sorted(Comparator.comparing(RepellingUnits::price)).toList();
  }

  /** Returns the key and the value of each domain. */
  private static Stream<List<String>> domainsClosedBy(PodInfo other, PodInfo pod, List<SpreadConstraint> spread, Offer offer) {
    NodeInfo node = offer.inventory.snapshot.node(other.nodeName());
    Map<String, String> labels = node == null ? Map.of() : node.labels();
    Stream<String> ofSpread =
        spread.stream().filter(constraint -> constraint.mergedSelector().matches(other.labels())).map(SpreadConstraint::topologyKey);
    return Stream.of(antiAffinityKeys(pod, other), antiAffinityKeys(other, pod), ofSpread).flatMap(keys -> keys)
        .filter(key -> !key.equals(HOSTNAME)).flatMap(key -> Stream.ofNullable(labels.get(key)).map(value -> List.of(key, value)));
  }

  private static Stream<String> antiAffinityKeys(PodInfo owner, PodInfo other) {
    return owner.requiredAntiAffinityTerms().stream().filter(term -> term.selector().matches(other.labels()))
        .map(AffinityTerm::topologyKey);
  }

  boolean covers(NodeInfo node) {
    return value.equals(node.labels().get(topologyKey));
  }

  private VictimPrice price() {
    return VictimSet.priceOf(units, (int) units.stream().filter(unit -> unit.pods().get(0).overBudget()).count());
  }
}
