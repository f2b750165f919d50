package io.berth.queues.internal.search;

import io.berth.framework.model.NodeInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.victims.VictimPrice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The search on the table of one topology domain, such as a rack. A job without a required topology has one domain with all nodes. */
final class DomainSearch {
  private static final int MOST_FURTHER_RUNS_FOR_A_CHOICE = 6;

  private final Offer offer;
  private final List<JobNeeds.Kind> kinds;
  private final List<NodeInfo> nodes;
  private final Draft draft;
  private final BestChoice best;

  /** The choice that was found without comparing prices. It serves if the budget ends before a better one is complete. */
  private final BestChoice firstAllowed;
  /** By queue, the number of runs that have got stuck with its surplus used up. */
  private final Map<String, Integer> timesUsedUp = new HashMap<>();
  /** True if the rule has stopped the run that takes the cheapest places. */
  private boolean cheapestFailed;
  /** True if further work can find nothing new. */
  private boolean isSettled;

  DomainSearch(Offer offer, List<JobNeeds.Kind> kinds, List<NodeInfo> nodes, @Nullable Trials filters, StepBudget steps) {
    this.offer = offer;
    this.kinds = kinds;
    this.nodes = nodes;
    this.draft = new Draft(offer, new NodeTable(offer.needs, kinds, nodes, filters, steps), steps);
    this.best = new BestChoice(offer.rule);
    this.firstAllowed = new BestChoice(offer.rule);
  }

  private Draft newCountingDraft() {
    return newCountingDraft(offer, kinds, nodes, draft.steps);
  }

  private static Draft newCountingDraft(Offer offer, List<JobNeeds.Kind> kinds, List<NodeInfo> nodes, StepBudget steps) {
    return new Draft(offer, new NodeTable(offer.needs, kinds, nodes, null, steps), steps);
  }

  @Nullable Choice best() {
    Choice first = firstAllowed.get();
    return first != null && best.isDearerThan(first.price()) ? first : best.get();
  }

  /** Returns whether the search has found nothing, although a choice may exist. */
  boolean hasGivenUp() {
    return best() == null && !isSettled;
  }

  Stream<Choice> refusedChoices() {
    return Stream.of(best, firstAllowed).flatMap(choices -> Stream.ofNullable(choices.firstRefused()));
  }

  VictimPrice guessPrice() {
    return new GreedyChoice(newCountingDraft(), GreedyChoice.Preference.CHEAPEST).guessPrice();
  }

  /** Returns whether the job would lack places even if all units left. */
  boolean isHopeless() {
    return isHopeless(offer, kinds, nodes, draft.steps);
  }

  static boolean isHopeless(Offer offer, List<JobNeeds.Kind> kinds, List<NodeInfo> nodes, StepBudget steps) {
    Draft all = newCountingDraft(offer, kinds, nodes, steps);
    Iterator<String> names = all.table.nodes().iterator();
    while (names.hasNext() && !all.table.seatsEachKind()) {
      offer.on(names.next()).stream().filter(unit -> !all.victims.covers(unit)).forEach(all::add);
    }
    return !all.table.seatsEachKind();
  }

  /**
   * Looks for any allowed choice. The cheapest places may use up the surplus of a queue, which closes all other nodes that it runs on. So
   * a second run takes the places that use least of what each queue can still give. Comparing nodes in trials for each place of a gang may
   * spend the whole budget, so that search begins with a run which compares nothing.
   */
  void findAllowedChoice() {
    if (draft.table.runsTrials() && !isOnePod()) {
      if (new GreedyChoice(draft, GreedyChoice.Preference.FIRST_ALLOWED).complete()) {
        firstAllowed.spareAndCompare(draft);
      }
      draft.clear();
    }
    run(GreedyChoice.Preference.CHEAPEST);
    cheapestFailed = best.get() == null;
    if (cheapestFailed) {
      isSettled = isHopeless() || offer.mostThatQueuesCanGive() < draft.table.lackingInAll();
      if (!isSettled && !isOnePod()) {
        run(GreedyChoice.Preference.byWeight(this::partOfSurplus));
      }
    }
  }

  private void run(GreedyChoice.Preference preference) {
    if (new GreedyChoice(draft, preference).complete()) {
      best.spareAndCompare(draft);
    } else {
      draft.victims.queues().stream().filter(queue -> surplusLeftIn(queue) <= 0)
          .forEach(queue -> timesUsedUp.merge(queue, 1, Integer::sum));
    }
    draft.clear();
  }

  private double surplusLeftIn(String queue) {
    return offer.surpluses().getOrDefault(queue, 0.0) - draft.victims.takenFrom(queue).get(offer.needs.scarce()).doubleValue();
  }

  /**
   * Returns which part of their queues' remaining surpluses the units take. A queue counts for more each time that it was used up. A gang
   * may go beyond the surplus, and the further nodes that it frees are a gain.
   */
  private double partOfSurplus(Cover cover) {
    double sum = 0;
    for (PricedUnit unit : cover.units()) {
      double left = surplusLeftIn(unit.queue());
      double part = left > 0 ? unit.size(offer.needs.scarce()) / left : 1;
      sum += (unit.nodes().size() > 1 ? Math.min(1, part) : part) * (1 + timesUsedUp.getOrDefault(unit.queue(), 0));
    }
    return sum;
  }

  private boolean isOnePod() {
    return kinds.size() == 1 && kinds.get(0).members().size() == 1;
  }

  /** Looks for a cheaper choice, or for a first one, as long as the budget lasts. */
  void improve(StepBudget budget) {
    if (isSettled || budget.isSpent() || !best.isDearerThan(VictimPrice.FREE)) {
      return;
    }
    List<PricedUnit> anywhere = offer.helpingAnywhere();
    if (isOnePod() && anywhere.isEmpty()) {
      tryAllOnEachNode(budget);
      return;
    }
    List<PricedUnit> units = Stream.concat(offer.on(draft.table.nodes()).stream(), anywhere.stream()).distinct().toList();
    otherPreferences(units).stream().takeWhile(_ -> !budget.isSpent()).forEach(this::run);
    for (int i = 0; i < MOST_FURTHER_RUNS_FOR_A_CHOICE && best.get() == null && !timesUsedUp.isEmpty() && !budget.isSpent(); i++) {
      run(GreedyChoice.Preference.byWeight(this::partOfSurplus));
    }
    isSettled = tryAll(units, newCountingDraft(), budget.quarterOfRest());
    if (!isSettled) {
      exchangeLargeUnits(units, budget);
    }
  }

  private boolean tryAll(List<PricedUnit> units, Draft withAllRemaining, StepBudget budget) {
    return units.size() <= AllChoices.MOST_UNITS && new AllChoices(draft, withAllRemaining, units, best, budget).tryAll();
  }

  /** The victims of one pod share a node. Once the nodes have been compared, only the best is worth another look. */
  private void tryAllOnEachNode(StepBudget budget) {
    Choice found = best.get();
    List<NodeInfo> counted = found == null || kinds.get(0).spread() != null ? nodes
        : nodes.stream().filter(node -> node.name().equals(found.placed().get(0).nodeName())).toList();
    Draft withAllRemaining = newCountingDraft(offer, kinds, counted, draft.steps);
    isSettled = true;
    for (String node : found == null ? draft.table.nodes() : Set.of(found.placed().get(0).nodeName())) {
      isSettled &= !budget.isSpent() && tryAll(offer.on(node), withAllRemaining, budget.quarterOfRest());
    }
  }

  private List<GreedyChoice.Preference> otherPreferences(List<PricedUnit> units) {
    List<GreedyChoice.Preference> preferences = new ArrayList<>();
    if (units.stream().anyMatch(unit -> unit.price().highestPriority() < highestPriority())) {
      preferences.add(leastLoss());
    }
    for (Predicate<PricedUnit> isLast : List.<Predicate<PricedUnit>>of(unit -> !offer.helpsAnywhere(unit), offer::helpsAnywhere)) {
      if (units.stream().anyMatch(isLast) && !units.stream().allMatch(isLast)) {
        preferences.add(GreedyChoice.Preference.byWeight(cover -> (double) cover.units().stream().filter(isLast).count()));
      }
    }
    if (cheapestFailed) {
      preferences.add(GreedyChoice.Preference.byWeight(cover -> partOfSurplus(cover) * cover.price().loss().gpuSeconds()));
    }
    return preferences;
  }

  /**
   * Repeats the cheapest run without each large victim, and then with each other large unit. Only a large unit can overshoot the need, or
   * stand for many small ones.
   */
  private void exchangeLargeUnits(List<PricedUnit> units, StepBudget budget) {
    QueueResource scarce = offer.needs.scarce();
    double place = offer.needs.scarceIn(kinds.get(0).need().amounts());
    Choice found = best.get();
    Set<PricedUnit> chosen = found == null ? Set.of() : Set.copyOf(found.units());
    Comparator<PricedUnit> order =
        Comparator.comparing((PricedUnit unit) -> !chosen.contains(unit)).thenComparing(unit -> unit.priceForItsSize(scarce));
    for (PricedUnit large : units.stream().filter(unit -> unit.nodes().size() > 1 || unit.size(scarce) > place).sorted(order).toList()) {
      if (budget.isSpent()) {
        return;
      }
      if (chosen.contains(large)) {
        run(leastLoss().avoiding(large));
      } else if (best.isDearerThan(large.price()) && draft.tryToAdd(large)) {
        run(leastLoss());
      }
    }
  }

  /** A price counts only the highest priority, so lower ones are no cheaper than that of the best choice. */
  private GreedyChoice.Preference leastLoss() {
    return new GreedyChoice.Preference(cover -> 0, highestPriority(), unit -> false, true);
  }

  private int highestPriority() {
    Choice found = best.get();
    return found == null ? Integer.MIN_VALUE : found.price().highestPriority();
  }
}
