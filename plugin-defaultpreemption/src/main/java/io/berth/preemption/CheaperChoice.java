package io.berth.preemption;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.preemption.GangPreemption.Choice;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.victims.VictimPrefixSearch;
import io.berth.services.internal.victims.VictimPrice;
import io.berth.services.internal.victims.VictimUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Improves the first choice of a gang without a queue. That choice has picked nodes by all their possible victims, so the nodes have decided
 * which jobs are lost. Two steps let the {@linkplain VictimPrice prices} of the {@linkplain VictimUnit units} decide instead:
 *
 * <ol>
 *   <li>The gang searches its nodes again, with all but the cheapest units in place.
 *   <li>It searches again without each of its victims, the dearest first.
 * </ol>
 *
 * <p>For example, two gangs run on two nodes each. An urgent gang that has first taken one node of each finds that either of them is enough.
 */
final class CheaperChoice {
  /** The second step ends when its searches have placed so many members. A gang of 64 tries 62 victims. */
  private static final int MOST_PLACEMENTS = 4000;

  private final Handle handle;
  private final VictimRules rules;
  private final DisruptionBudgets budgets;
  private final Search search;
  private final List<VictimUnit> cheapestFirst;

  /** A search for as many members as the first choice has. It counts on the pods that are leaving anyway. */
  interface Search {
    /** Returns the nodes, and those of the pods with these UIDs that the members need there; or {@code null} if they do not fit. */
    @Nullable Choice choose(Set<String> evictable);
  }

  /** Takes the pods that may be evicted, the most important first. */
  CheaperChoice(Handle handle, VictimRules rules, List<PodInfo> possible, Search search) {
    this.handle = handle;
    this.rules = rules;
    this.budgets = DisruptionBudgets.of(handle);
    this.search = search;
    this.cheapestFirst = sortedByPrice(unitsOf(possible));
  }

  Choice improve(Choice first) {
    List<VictimUnit> enough = VictimPrefixSearch.shortest(cheapestFirst, units -> search.choose(uidsOf(units)) != null);
    Choice best = enough == null ? first : cheaper(first, search.choose(uidsOf(enough)));
    List<VictimUnit> victims = victimsOf(best);
    int last = Math.max(0, victims.size() - MOST_PLACEMENTS / first.placed().size());
    for (int i = victims.size() - 1; i >= last; i--) {
      Set<String> others = uidsOf(victimsOf(best));
      if (others.removeAll(uidsOf(List.of(victims.get(i))))) {
        best = cheaper(best, search.choose(others));
      }
    }
    return best;
  }

  /** Returns the units that consist of these pods, the least important first. */
  private List<VictimUnit> unitsOf(List<PodInfo> possible) {
    Set<String> uids = possible.stream().map(PodInfo::uid).collect(Collectors.toSet());
    Set<String> groups = new HashSet<>();
    List<VictimUnit> units = new ArrayList<>();
    for (PodInfo pod : possible) {
      VictimGroup group = rules.groupOf(pod);
      if (group == null) {
        units.add(VictimUnit.of(pod));
      } else if (groups.add(group.name())) {
        VictimUnit.allOf(handle, group).stream().filter(unit -> uids.containsAll(uidsOf(List.of(unit)))).forEach(units::add);
      }
    }
    Collections.reverse(units);
    return units;
  }

  /** The cheapest units use up what each budget allows, and the others then count as breaking it. */
  private List<VictimUnit> sortedByPrice(List<VictimUnit> units) {
    IdentityHashMap<VictimUnit, VictimPrice> prices = new IdentityHashMap<>();
    Comparator<VictimUnit> order = Comparator.comparing(unit -> requireNonNull(prices.get(unit)));
    units.forEach(unit -> prices.put(unit, priceOf(List.of(unit), newBudgetTest())));
    units.sort(order);
    Predicate<PodInfo> afterCheaperUnits = newBudgetTest();
    units.forEach(unit -> prices.put(unit, priceOf(List.of(unit), afterCheaperUnits)));
    units.sort(order);
    return units;
  }

  /** Returns a test of whether a pod breaks a budget after the pods that were tested before. Units overlap, so each pod is charged once. */
  private Predicate<PodInfo> newBudgetTest() {
    DisruptionBudgets.Account account = budgets.open(DisruptionBudgets.Purpose.PREEMPTION);
    Map<String, Boolean> breaks = new HashMap<>();
    return pod -> breaks.computeIfAbsent(pod.uid(), uid -> account.take(pod) != null);
  }

  private VictimPrice priceOf(List<VictimUnit> units, Predicate<PodInfo> breaksBudget) {
    Set<String> counted = new HashSet<>();
    VictimPrice price = VictimPrice.FREE;
    for (VictimUnit unit : units) {
      for (PodInfo pod : unit.pods()) {
        int violations = counted.add(pod.uid()) && breaksBudget.test(pod) ? 1 : 0;
        price = price.plus(new VictimPrice(violations, rules.rankOf(pod).priority(), new EvictionHarm(0, 0, unit.effect())));
      }
    }
    return price;
  }

  /** Among equal prices, fewer pods win, and then the earlier choice. */
  private Choice cheaper(Choice earlier, @Nullable Choice later) {
    Comparator<List<VictimUnit>> byPrice = Comparator.comparing(units -> priceOf(units, newBudgetTest()));
    Comparator<Choice> order = Comparator.comparing(this::victimsOf, byPrice.thenComparingInt(units -> uidsOf(units).size()));
    return later != null && order.compare(later, earlier) < 0 ? later : earlier;
  }

  private List<VictimUnit> victimsOf(Choice choice) {
    Set<String> gone = choice.gone().stream().map(PodInfo::uid).collect(Collectors.toSet());
    return cheapestFirst.stream().filter(unit -> unit.pods().stream().allMatch(pod -> gone.contains(pod.uid()))).toList();
  }

  private static Set<String> uidsOf(List<VictimUnit> units) {
    return units.stream().flatMap(unit -> unit.pods().stream()).map(PodInfo::uid).collect(Collectors.toCollection(HashSet::new));
  }
}
