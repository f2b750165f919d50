package io.berth.queues.internal.search;

import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.victims.VictimPrice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A choice in the making: a set of victims, and the table of the places that they leave. */
final class Draft {
  final Offer offer;
  final NodeTable table;
  final VictimSet victims;
  final StepBudget steps;

  Draft(Offer offer, NodeTable table, StepBudget steps) {
    this.offer = offer;
    this.table = table;
    this.victims = new VictimSet(offer.inventory);
    this.steps = steps;
    steps.read(table.nodes().size());
  }

  /** Returns a draft that has only victims, for a choice whose places are left to trials. */
  static Draft withoutTable(Offer offer, StepBudget steps) {
    return new Draft(offer, new NodeTable(offer.needs, List.of(), List.of(), null, steps), steps);
  }

  /** Adds a unit, whatever the rule says. */
  void add(PricedUnit unit) {
    steps.spend(unit.pods().size());
    table.change(unit, victims.add(unit), 1);
  }

  void remove(PricedUnit unit) {
    table.change(unit, victims.remove(unit), -1);
  }

  /** Adds a unit that has a new pod, if the rule lets its queue give it. */
  boolean tryToAdd(PricedUnit unit) {
    if (victims.covers(unit)) {
      return false;
    }
    add(unit);
    VictimGroup job = unit.unit().group();
    steps.read(job.composite() ? job.members().size() : 0); // its tree is walked
    boolean possible = !victims.breaksJobOf(unit) && !victims.endsJobByPart(unit) && offer.rule.mayGive(victims, unit);
    if (!possible) {
      remove(unit);
    }
    return possible;
  }

  void clear() {
    victims.units().forEach(this::remove);
  }

  boolean isWithinLimits() {
    for (JobNeeds.Excess excess : offer.needs.excesses()) {
      if (!excess.isCoveredBy(victims)) {
        return false;
      }
    }
    return true;
  }

  boolean makesRoom() {
    return isWithinLimits() && table.seatsAll();
  }

  boolean isAllowed() {
    steps.spend(victims.queues().size());
    return offer.rule.allows(victims);
  }

  /** Removes the unit if the goal is still reached without it, and returns whether it did. */
  boolean tryToSpare(PricedUnit unit, BooleanSupplier goal) {
    remove(unit);
    boolean spared = !victims.breaksJobOf(unit) && goal.getAsBoolean();
    if (!spared) {
      add(unit);
    }
    return spared;
  }

  /** Removes each victim that the job can do without, the dearest first. A victim that frees quota stays if the rule needs it. */
  void spare(BooleanSupplier hasRoom) {
    boolean again = true;
    while (again) {
      boolean spared = false;
      boolean keptForQuota = false;
      for (PricedUnit unit : dearestFirst()) {
        boolean freesQuota = offer.rule.freesQuota(unit);
        boolean isSpared = tryToSpare(unit, () -> hasRoom.getAsBoolean() && (!freesQuota || isAllowed()));
        spared |= isSpared;
        keptForQuota |= freesQuota && !isSpared;
      }
      again = spared && keptForQuota; // the quota may have been needed only against a victim that is spared now
    }
  }

  private List<PricedUnit> dearestFirst() {
    boolean breaksBudget = victims.podsOverBudget() > 0;
    Comparator<PricedUnit> byBudget =
        Comparator.comparing(unit -> breaksBudget && unit.pods().stream().anyMatch(pod -> pod.overBudget() || !pod.budgets().isEmpty()));
    List<PricedUnit> units = new ArrayList<>(victims.units());
    units.sort(offer.rule.putsGiversFirst() ? byBudget : byBudget.thenComparing(PricedUnit.CHEAPEST_FIRST));
    Collections.reverse(units);
    return units;
  }

  Choice toChoice(List<PodInfo> placed) {
    VictimPrice price = victims.price();
    return new Choice(placed, victims.units(), price.withLoss(price.loss().plus(offer.rule.furtherLoss(victims))));
  }
}
