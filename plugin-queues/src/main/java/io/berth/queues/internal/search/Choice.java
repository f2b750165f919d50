package io.berth.queues.internal.search;

import io.berth.framework.model.PodInfo;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.victims.VictimPrice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The result of a search. It has no units if the pods that are leaving anyway make enough room.
 *
 * @param placed the job's pods that get room, each with its node
 */
public record Choice(List<PodInfo> placed, List<PricedUnit> units, VictimPrice price) {
  static final Comparator<Choice> CHEAPEST_FIRST = Comparator.comparing(Choice::price).thenComparingInt(choice -> choice.victims().size());

  public static Choice withoutVictims(List<PodInfo> placed) {
    return new Choice(placed, List.of(), VictimPrice.FREE);
  }

  /** Returns the same placement with only some of the units, and their price. */
  public Choice only(Predicate<PricedUnit> which) {
    return with(units.stream().filter(which).toList());
  }

  /** Returns the same placement with the units of that node of the job on which they lose most, or with all if it has one node. */
  public Choice onCostliestNode() {
    Set<String> nodes = placed.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    Map<String, List<PricedUnit>> byNode = new TreeMap<>();
    units.forEach(unit -> unit.nodes().stream().filter(nodes::contains)
        .forEach(node -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(unit)));
    return byNode.size() < 2 ? this
        : byNode.values().stream().map(this::with).max(Comparator.comparing(Choice::fullLoss)).orElseThrow();
  }

  private Choice with(List<PricedUnit> some) {
    return new Choice(placed, some, some.stream().map(PricedUnit::price).reduce(VictimPrice.FREE, VictimPrice::plus));
  }

  /** Returns the loss with the whole work of elastic members. Their discount only orders victims, and must not cost them a wait. */
  public EvictionHarm fullLoss() {
    return units.stream().map(PricedUnit::discount).reduce(price.loss(), EvictionHarm::plus);
  }

  public List<PodInfo> victims() {
    return PricedUnit.podsOf(units);
  }
}
