package io.berth.queues.internal.search;

import io.berth.resize.queues.QueueAmounts;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tries all sets of a few units, by branch and bound. A branch ends when the rule refuses a unit, when it is no cheaper than the best choice,
 * or when even all remaining units would not make room.
 */
final class AllChoices {
  /** With more units, no budget would cover a useful part of their sets. */
  static final int MOST_UNITS = 48;

  private final Draft draft;
  /** The draft together with all units that the present branch may still take. */
  private final Draft withAllRemaining;
  private final List<PricedUnit> units;
  private final List<Effect> effects;
  private final BestChoice best;
  private final StepBudget steps;

  /**
   * The effect of a unit on the table and on the rule. Of units with equal effects, only the cheapest are tried.
   *
   * @param identity tells a unit apart from all others if more than these figures may matter
   */
  private record Effect(String queue, QueueAmounts charge, List<String> nodes, String identity) {}

  /** Both drafts must be empty, and are left so. */
  AllChoices(Draft draft, Draft withAllRemaining, List<PricedUnit> units, BestChoice best, StepBudget steps) {
    this.draft = draft;
    this.withAllRemaining = withAllRemaining;
    this.units = units.stream().sorted(PricedUnit.CHEAPEST_FIRST).toList();
    this.effects = this.units.stream().map(this::effectOf).toList();
    this.best = best;
    this.steps = steps;
  }

  private Effect effectOf(PricedUnit unit) {
    RunningPod pod = unit.pods().get(0);
    boolean isPlain = unit.unit().group().members().size() == 1 && pod.budgets().isEmpty() && !pod.overBudget()
        && !draft.table.runsTrials();
    return new Effect(unit.queue(), unit.charge(), unit.nodes(), isPlain ? "" : pod.info().uid());
  }

  /** Passes on each better choice, and returns whether the budget has sufficed for all. */
  boolean tryAll() {
    units.forEach(withAllRemaining::add);
    extend(0);
    withAllRemaining.clear();
    return !steps.isSpent();
  }

  private void extend(int from) {
    if (draft.makesRoom() && draft.isAllowed()) {
      List<PricedUnit> branch = draft.victims.units();
      best.spareAndCompare(draft);
      draft.clear();
      branch.forEach(draft::add);
      return;
    }
    Set<Effect> tried = new HashSet<>();
    int next = from;
    for (; next < units.size() && !steps.isSpent() && withAllRemaining.isWithinLimits() && withAllRemaining.table.seatsEachKind(); next++) {
      PricedUnit unit = units.get(next);
      if (tried.add(effects.get(next)) && draft.tryToAdd(unit)) {
        if (best.isDearerThan(draft.victims.price())) {
          extend(next + 1);
        }
        draft.remove(unit);
      }
      withAllRemaining.remove(unit);
    }
    units.subList(from, next).forEach(withAllRemaining::add);
  }
}
