package io.berth.queues.internal.search;

import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.victims.VictimPrice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * Further victims with which a draft reaches one goal, such as one more place on a node, and of which none can be spared for it.
 *
 * @param price the amount by which they raise the draft's price
 */
record Cover(List<PricedUnit> units, VictimPrice price) {
  /**
   * Returns the covers that three orders of the units lead to, and leaves the draft as it was. The cheapest units suit a small need, and the
   * cheapest for their size a large one. The largest may be the only ones that a queue near its quota can give.
   *
   * @param compares if false, the first cover is enough
   */
  static List<Cover> find(Draft draft, List<PricedUnit> units, BooleanSupplier goal, boolean compares) {
    QueueResource scarce = draft.offer.needs.scarce();
    boolean sizesDiffer = units.stream().anyMatch(unit -> !unit.charge().equals(units.get(0).charge()));
    List<Comparator<PricedUnit>> orders = List.of(
        Comparator.comparing(PricedUnit::price),
        Comparator.comparing(unit -> unit.priceForItsSize(scarce)),
        Comparator.comparingDouble((PricedUnit unit) -> -unit.size(scarce)).thenComparing(PricedUnit::price));
    List<Cover> covers = new ArrayList<>();
    for (Comparator<PricedUnit> order : sizesDiffer ? orders : orders.subList(0, 1)) {
      // Unless lost work counts, a later order has nothing to gain.
      if (covers.isEmpty() || (compares && draft.offer.inventory.queues.savesWork())) {
        inOrder(draft, units, order, goal).ifPresent(covers::add);
      }
    }
    return covers;
  }

  private static Optional<Cover> inOrder(Draft draft, List<PricedUnit> units, Comparator<PricedUnit> order, BooleanSupplier goal) {
    int overBudgetBefore = draft.victims.podsOverBudget();
    List<PricedUnit> picks = pick(draft, units, order, goal);
    boolean reached = goal.getAsBoolean();
    for (int i = picks.size() - 2; reached && i >= 0; i--) {
      if (draft.tryToSpare(picks.get(i), goal)) {
        picks.remove(i);
      }
    }
    var cover = new Cover(picks, VictimSet.priceOf(picks, draft.victims.podsOverBudget() - overBudgetBefore));
    picks.forEach(draft::remove);
    return reached ? Optional.of(cover) : Optional.empty();
  }

  /** Adds units until the goal is reached. Queues are ranked anew after each victim, and units that break a budget come last. */
  private static List<PricedUnit> pick(Draft draft, List<PricedUnit> units, Comparator<PricedUnit> order, BooleanSupplier goal) {
    Map<String, PriorityQueue<PricedUnit>> byQueue = new LinkedHashMap<>();
    Comparator<PricedUnit> inQueue = order.thenComparing(PricedUnit.LEAST_IMPORTANT_FIRST);
    units.forEach(unit -> byQueue.computeIfAbsent(unit.queue(), _ -> new PriorityQueue<>(inQueue)).add(unit));
    draft.steps.read(units.size());
    Comparator<PriorityQueue<PricedUnit>> byNextUnit = Comparator.comparing(PriorityQueue::element, acrossQueues(draft, order));

    int overBudgetBefore = draft.victims.podsOverBudget();
    List<PricedUnit> picks = new ArrayList<>();
    List<PricedUnit> overBudget = new ArrayList<>();
    while (!byQueue.isEmpty() && !goal.getAsBoolean()) {
      PricedUnit unit = Collections.min(byQueue.values(), byNextUnit).remove();
      byQueue.values().removeIf(PriorityQueue::isEmpty);
      if (!draft.tryToAdd(unit)) {
        continue;
      }
      if (draft.victims.podsOverBudget() > overBudgetBefore) {
        draft.remove(unit);
        overBudget.add(unit);
      } else {
        picks.add(unit);
      }
    }
    for (PricedUnit unit : overBudget) {
      if (!goal.getAsBoolean() && draft.tryToAdd(unit)) {
        picks.add(unit);
      }
    }
    return picks;
  }

  private static Comparator<PricedUnit> acrossQueues(Draft draft, Comparator<PricedUnit> order) {
    VictimRule rule = draft.offer.rule;
    Comparator<PricedUnit> byGiver = Comparator.comparing(PricedUnit::queue, rule.giverOrder(draft.victims));
    return rule.putsGiversFirst()
        ? Comparator.comparingInt((PricedUnit unit) -> unit.price().lastResorts()).thenComparing(byGiver)
        : order.thenComparing(byGiver).thenComparing(PricedUnit.LEAST_IMPORTANT_FIRST);
  }
}
