package io.berth.queues.internal.search;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.AffinityTerm;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.model.SpreadConstraint;
import io.berth.services.internal.room.SpreadWinners;
import io.berth.services.internal.victims.VictimPrice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The units that may keep a pod out of a zone or rack, by its anti-affinity, by theirs, or by its spread constraint. This is a
 * guess from labels alone, which trials confirm. Rules about hostnames are left out, since they concern no other node. The user of the
 * pod's {@code ReadWriteOncePod} volume keeps it out of the whole cluster.
 *
 * <p>For each node, a reclaim adds the cost of evicting these units to the cost of the node's own candidates. It tries the four cheapest
 * nodes of each zone or rack.
 */
final class RepellingUnits {
  private static final String HOSTNAME = "kubernetes.io/hostname";
  private static final Domain CLUSTER = new Domain("", "");
  /** If so many nodes fail, the cause is probably a pod of their domain that may not be evicted. */
  private static final int MOST_NODES_OF_A_DOMAIN = 4;

  private final PodInfo pod;
  private final Offer offer;
  private final List<SpreadConstraint> spread;
  private final Predicate<PodInfo> usesItsVolume;
  private final Map<Domain, List<PricedUnit>> byDomain = new LinkedHashMap<>();

  private record Domain(String topologyKey, String value) {}

  /**
   * A node to try.
   *
   * @param units the repelling units of each of its domains, and the other units on the node
   * @param price the price of all these units
   */
  record Attempt(String node, List<List<PricedUnit>> units, VictimPrice price) {
    List<PricedUnit> candidates() {
      return units.stream().flatMap(List::stream).distinct().toList();
    }
  }

  RepellingUnits(PodInfo pod, Offer offer) {
    this.pod = pod;
    this.offer = offer;
    spread = SpreadWinners.hardConstraints(pod).toList();
    usesItsVolume = offer.inventory.services.held.rivalsForVolumesOf(pod);
    for (PricedUnit unit : offer.where(each -> !domainsClosedBy(each).isEmpty())) {
      domainsClosedBy(unit).forEach(domain -> byDomain.computeIfAbsent(domain, _ -> new ArrayList<>()).add(unit));
    }
  }

  private List<Domain> domainsClosedBy(PricedUnit unit) {
    boolean hasRules = pod.hasRequiredAntiAffinity() || !spread.isEmpty();
    if (unit.pods().stream().map(RunningPod::info).anyMatch(usesItsVolume)) {
      return List.of(CLUSTER);
    }
    return unit.pods().stream().map(RunningPod::info).filter(other -> hasRules || other.hasRequiredAntiAffinity())
        .flatMap(this::domainsClosedBy).distinct().toList();
  }

  private Stream<Domain> domainsClosedBy(PodInfo other) {
    Stream<String> ofSpread =
        spread.stream().filter(constraint -> constraint.mergedSelector().matches(other.labels())).map(SpreadConstraint::topologyKey);
    return Stream.of(antiAffinityKeys(pod, other), antiAffinityKeys(other, pod), ofSpread).flatMap(keys -> keys)
        .filter(key -> !key.equals(HOSTNAME))
        .flatMap(key -> Stream.ofNullable(offer.inventory.snapshot.node(other.nodeName())).flatMap(node -> domainOf(node, key)));
  }

  private static Stream<String> antiAffinityKeys(PodInfo owner, PodInfo other) {
    return owner.requiredAntiAffinityTerms().stream().filter(term -> term.selector().matches(other.labels()))
        .map(AffinityTerm::topologyKey);
  }

  private static Stream<Domain> domainOf(NodeInfo node, String key) {
    return key.equals(CLUSTER.topologyKey) ? Stream.of(CLUSTER)
        : Stream.ofNullable(node.labels().get(key)).map(value -> new Domain(key, value));
  }

  boolean isEmpty() {
    return byDomain.isEmpty();
  }

  /** Returns the cheapest usable nodes of each domain that has such units, the cheapest first. */
  List<Attempt> attemptsOn(Predicate<NodeInfo> usable) {
    List<String> keys = byDomain.keySet().stream().map(Domain::topologyKey).distinct().toList();
    Map<Domain, VictimPrice> prices = new HashMap<>();
    byDomain.forEach((domain, units) -> prices.put(domain, VictimSet.guessPriceOf(units)));
    Map<List<Domain>, List<Attempt>> attempts = new LinkedHashMap<>();
    for (NodeInfo node : offer.inventory.snapshot.nodes()) {
      List<Domain> domains = keys.stream().flatMap(key -> domainOf(node, key)).filter(byDomain::containsKey).toList();
      if (!domains.isEmpty() && usable.test(node)) {
        attempts.computeIfAbsent(domains, _ -> new ArrayList<>()).add(attemptOn(node, domains, prices));
      }
    }
    Comparator<Attempt> byPrice = Comparator.comparing(Attempt::price);
    return attempts.values().stream().flatMap(ofDomain -> ofDomain.stream().sorted(byPrice).limit(MOST_NODES_OF_A_DOMAIN)).sorted(byPrice)
        .toList();
  }

  private Attempt attemptOn(NodeInfo node, List<Domain> domains, Map<Domain, VictimPrice> prices) {
    List<PricedUnit> others = offer.on(node.name()).stream().filter(unit -> Collections.disjoint(domainsClosedBy(unit), domains)).toList();
    List<List<PricedUnit>> units = new ArrayList<>(List.of(others));
    VictimPrice price = VictimSet.guessPriceOf(others);
    for (Domain domain : domains) {
      units.add(requireNonNull(byDomain.get(domain)));
      price = price.plus(requireNonNull(prices.get(domain)));
    }
    return new Attempt(node.name(), units, price);
  }
}
