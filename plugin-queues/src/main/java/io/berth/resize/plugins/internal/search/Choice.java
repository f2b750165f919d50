package io.berth.resize.plugins.internal.search;

import io.berth.framework.disruption.internal.VictimPrice;
import io.berth.framework.model.PodInfo;
import java.util.Comparator;
import java.util.List;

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

  public List<PodInfo> victims() {
    return PricedUnit.podsOf(units);
  }
}
