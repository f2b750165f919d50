package io.berth.queues.internal.search;

import io.berth.framework.model.PodInfo;
import io.berth.services.internal.victims.VictimPrefixSearch;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A part of a {@link VictimSearch}, for a job that takes more GPUs on some nodes than on others. These {@link Surcharges} may have taken
 * it beyond its quota or limit.
 *
 * <ol>
 *   <li>Keep as few members as possible off the nodes with the highest surcharge, then off the next too, and so on.
 *   <li>With three or more surcharges, compare that choice with their other mixes.
 *   <li>Pay for the surcharge of a refused choice with further victims that free quota.
 *   <li>Spare each victim that the result can do without.
 * </ol>
 *
 * <p>For example, three members each take two H100s or four A100s, and the limit is ten GPUs. Borrowers have the H100s, and the A100s are
 * idle. One member is confined to the H100s, so only its node needs victims.
 */
final class SurchargeSearch {
  private final Offer offer;
  private final List<JobNeeds.Kind> kinds;
  private final Tables tables;
  private final List<Choice> refused;
  private final Trials trials;
  private final StepBudget steps;

  /** A search on the job's tables, followed by a trial of its choice. */
  interface Tables {
    @Nullable Choice run(List<JobNeeds.Kind> members, @Nullable Trials filters);
  }

  /**
   * The end of one such search.
   *
   * @param isRefused whether a table had room for the job, but the rule or the trial has refused it
   */
  private record Probe(@Nullable Choice choice, boolean isRefused) {}

  /**
   * Creates the search.
   *
   * @param refused the choices that have been refused so far; each search on the tables adds its own
   */
  SurchargeSearch(Offer offer, List<JobNeeds.Kind> kinds, Tables tables, List<Choice> refused, Trials trials, StepBudget steps) {
    this.offer = offer;
    this.kinds = kinds;
    this.tables = tables;
    this.refused = refused;
    this.trials = trials;
    this.steps = steps;
  }

  @Nullable Choice run() {
    Choice found = search();
    return found == null ? null : spareByMovingMembers(found);
  }

  private @Nullable Choice search() {
    var surcharges = new Surcharges(kinds, offer.inventory, steps);
    List<BigDecimal> levels = surcharges.allButHighest();
    for (int i = 0; i < levels.size(); i++) {
      Choice confined = confineFewestMembers(surcharges, levels.get(i));
      if (confined != null) {
        return cheapestMix(confined, surcharges, levels.subList(i, levels.size()), steps.quarterOfRest());
      }
    }
    return refused.stream().distinct().sorted(Choice.CHEAPEST_FIRST).takeWhile(_ -> !steps.isSpent())
        .flatMap(choice -> payWithFurtherVictims(choice).stream()).findFirst().orElse(null);
  }

  /**
   * Returns the cheapest of a choice for the first of these descending surcharges, and the choices that keep members to lower ones. For
   * example, one member on a node without a surcharge may save as much as two on nodes with a small one, and need fewer victims.
   */
  private @Nullable Choice cheapestMix(@Nullable Choice first, Surcharges surcharges, List<BigDecimal> levels, StepBudget budget) {
    if (levels.size() < 2 || budget.isSpent()) {
      return first;
    }
    BigDecimal lowest = levels.get(levels.size() - 1);
    List<BigDecimal> higher = levels.subList(0, levels.size() - 1);
    Choice best = cheapestMix(cheaper(first, confineFewestMembers(surcharges, lowest)), surcharges, higher, budget);
    for (int count = 1; count < surcharges.confinableTo(lowest) && !budget.isSpent(); count++) {
      var rest = new Surcharges(surcharges.confine(count, lowest), offer.inventory, steps);
      best = cheapestMix(cheaper(best, confineFewestMembers(rest, higher.get(0))), rest, higher, budget);
    }
    return best;
  }

  private static @Nullable Choice cheaper(@Nullable Choice one, @Nullable Choice other) {
    return one == null || (other != null && Choice.CHEAPEST_FIRST.compare(other, one) < 0) ? other : one;
  }

  /** Begins with all members, and bisects. With too few, the job is refused. With too many, it lacks room, or evicts needlessly. */
  private @Nullable Choice confineFewestMembers(Surcharges surcharges, BigDecimal most) {
    List<Choice> found = new ArrayList<>();
    int tooFew = 0;
    int enough = surcharges.confinableTo(most) + 1;
    for (int count = enough - 1; enough - tooFew > 1 && !steps.isSpent(); count = (tooFew + enough) / 2) {
      List<JobNeeds.Kind> confined = surcharges.confine(count, most);
      Probe counted = probe(confined, null);
      Probe result = counted.isRefused ? probe(confined, trials) : counted;
      Optional.ofNullable(result.choice).ifPresent(found::add);
      if (result.isRefused) {
        tooFew = count;
      } else {
        enough = count;
      }
    }
    return found.stream().min(Choice.CHEAPEST_FIRST).orElse(null);
  }

  private Probe probe(List<JobNeeds.Kind> members, @Nullable Trials filters) {
    int refusedBefore = refused.size();
    Choice choice = tables.run(members, filters);
    return new Probe(choice, choice == null && refused.size() > refusedBefore);
  }

  /** A table keeps its members confined, also where a victim could stay if one of them took a node with a higher surcharge. */
  private Choice spareByMovingMembers(Choice choice) {
    List<PricedUnit> units = choice.units().stream().sorted(PricedUnit.CHEAPEST_FIRST).toList();
    Choice spared = choice;
    for (int i = units.size() - 1; i >= 0 && !steps.isSpent(); i--) {
      List<PricedUnit> fewer = new ArrayList<>(spared.units());
      fewer.remove(units.get(i));
      spared = accepted(spared.placed(), fewer).orElse(spared);
    }
    return spared;
  }

  /** Adds the cheapest victims with which a refused choice is accepted. */
  private Optional<Choice> payWithFurtherVictims(Choice choice) {
    List<PricedUnit> further = offer.where(offer.rule::freesQuota).stream().filter(unit -> !choice.units().contains(unit))
        .sorted(PricedUnit.CHEAPEST_FIRST).toList();
    Function<List<PricedUnit>, Optional<Choice>> extended =
        some -> accepted(choice.placed(), Stream.concat(choice.units().stream(), some.stream()).toList());
    List<PricedUnit> enough =
        further.isEmpty() ? null : VictimPrefixSearch.shortest(further, some -> !steps.isSpent() && extended.apply(some).isPresent());
    return Optional.ofNullable(enough).flatMap(extended);
  }

  /** Returns a choice of those units that may go together, on or near the proposed nodes, if a trial and the rule accept it. */
  private Optional<Choice> accepted(List<PodInfo> proposed, List<PricedUnit> units) {
    Draft draft = Draft.withoutTable(offer, steps);
    units.forEach(draft::tryToAdd);
    List<PodInfo> placed = draft.isAllowed() ? trials.confirmNear(proposed, PricedUnit.podsOf(draft.victims.units())) : List.of();
    return placed.isEmpty() ? Optional.empty() : Optional.of(draft.toChoice(placed)).filter(offer.rule::holdsAfterRestarts);
  }
}
