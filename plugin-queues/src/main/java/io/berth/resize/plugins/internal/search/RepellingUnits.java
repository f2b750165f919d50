package io.berth.resize.plugins.internal.search;

import static java.util.Objects.requireNonNull;

import io.berth.framework.disruption.internal.SpreadWinners;
import io.berth.framework.disruption.internal.VictimPrice;
import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The units that may keep a pod out of a zone or rack, by an anti-affinity of either side or by a spread constraint of the pod. This is a
 * guess from labels alone, which trials confirm. Rules about hostnames are left out, since they concern no other node.
 */
final class RepellingUnits {
  private static final String HOSTNAME = "kubernetes.io/hostname";

  private final PodInfo pod;
  private final Offer offer;
  private final List<SpreadConstraint> spread;
  private final Map<Domain, List<PricedUnit>> byDomain = new LinkedHashMap<>();

  private record Domain(String topologyKey, String value) {}

  /**
   * A node to try.
   *
   * @param repelling the repelling units of its domains
   * @param others its own further units
   * @param price that of both together
   */
  record Attempt(String node, Set<PricedUnit> repelling, List<PricedUnit> others, VictimPrice price) {
    List<PricedUnit> candidates() {
      return Stream.concat(repelling.stream(), others.stream()).toList();
    }
  }

  RepellingUnits(PodInfo pod, Offer offer) {
    this.pod = pod;
    this.offer = offer;
    spread = SpreadWinners.hardConstraints(pod).toList();
    for (PricedUnit unit : offer.where(each -> !domainsClosedBy(each).isEmpty())) {
      domainsClosedBy(unit).forEach(domain -> byDomain.computeIfAbsent(domain, unused -> new ArrayList<>()).add(unit));
    }
  }

  private List<Domain> domainsClosedBy(PricedUnit unit) {
    boolean hasRules = pod.hasRequiredAntiAffinity() || !spread.isEmpty();
    return unit.pods().stream().map(RunningPod::info).filter(other -> hasRules || other.hasRequiredAntiAffinity())
        .flatMap(this::domainsClosedBy).distinct().toList();
  }

  private Stream<Domain> domainsClosedBy(PodInfo other) {
    Stream<String> ofSpread =
        spread.stream().filter(constraint -> constraint.mergedSelector().matches(other.labels())).map(SpreadConstraint::topologyKey);
    return Stream.of(antiAffinityKeys(pod, other), antiAffinityKeys(other, pod), ofSpread).flatMap(keys -> keys)
        .filter(key -> !key.equals(HOSTNAME))
        .flatMap(key -> Stream.ofNullable(offer.inventory.snapshot.node(other.nodeName())).map(node -> domainOf(node, key)));
  }

  private static Stream<String> antiAffinityKeys(PodInfo owner, PodInfo other) {
    return owner.requiredAntiAffinityTerms().stream().filter(term -> term.selector().matches(other.labels()))
        .map(AffinityTerm::topologyKey);
  }

  private static Domain domainOf(NodeInfo node, String key) {
    return new Domain(key, node.labels().getOrDefault(key, ""));
  }

  boolean isEmpty() {
    return byDomain.isEmpty();
  }

  /**
   * Returns the usable nodes of the domains that have such units. The cheapest node of each domain comes first, then the second of each,
   * and so on. So a large zone that cannot be cleared does not use up the search.
   */
  List<Attempt> attemptsOn(Predicate<String> usable) {
    List<String> keys = byDomain.keySet().stream().map(Domain::topologyKey).distinct().toList();
    Map<List<Domain>, List<NodeInfo>> nodesByDomains = offer.inventory.snapshot.nodes().stream().filter(node -> usable.test(node.name()))
        .collect(Collectors.groupingBy(node -> keys.stream().map(key -> domainOf(node, key)).filter(byDomain::containsKey).toList(),
            LinkedHashMap::new, Collectors.toList()));
    nodesByDomains.remove(List.of());
    List<List<Attempt>> rounds = new ArrayList<>();
    nodesByDomains.forEach((domains, nodes) -> {
      List<Attempt> attempts = cheapestFirst(domains, nodes);
      for (int i = 0; i < attempts.size(); i++) {
        if (i == rounds.size()) {
          rounds.add(new ArrayList<>());
        }
        rounds.get(i).add(attempts.get(i));
      }
    });
    return rounds.stream().flatMap(round -> round.stream().sorted(Comparator.comparing(Attempt::price))).toList();
  }

  private List<Attempt> cheapestFirst(List<Domain> domains, List<NodeInfo> nodes) {
    Set<PricedUnit> repelling =
        domains.stream().flatMap(domain -> requireNonNull(byDomain.get(domain)).stream())
            .collect(Collectors.toCollection(LinkedHashSet::new));
    VictimPrice ofDomains = VictimSet.guessPriceOf(List.copyOf(repelling));
    return nodes.stream().map(node -> {
      List<PricedUnit> others = offer.on(node.name()).stream().filter(unit -> !repelling.contains(unit)).toList();
      return new Attempt(node.name(), repelling, others, ofDomains.plus(VictimSet.guessPriceOf(others)));
    }).sorted(Comparator.comparing(Attempt::price)).toList();
  }
}
