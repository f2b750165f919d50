package io.berth.queues.internal.search;

import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.victims.VictimPrice;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The second step of a reclaim, in which checkpoints choose among the jobs of each giving queue. The first step has chosen those queues as if
 * no job had saved its work. With one step, a team that reports its checkpoints would always be the cheapest giver.
 *
 * <p>For each giving queue, the search is repeated among that queue's units at their prices since their checkpoints. The victims of the other
 * queues are offered for free, and the result counts only if it keeps them all.
 *
 * <p>For example, queue a has run one job for five hours and another for three days, and queue b has run one for six hours. Queue a gives. If
 * its older job saved a minute ago, that job goes. If the job of b saved a second ago, it still stays.
 */
public final class CheckpointSearch {
  private final Inventory inventory;
  private final List<PricedUnit> offered;
  private final VictimRule rule;
  private final Function<List<PricedUnit>, Optional<Choice>> search;

  /**
   * Prepares the step.
   *
   * @param offered the units without any protection
   * @param search repeats the first step's search among other units
   */
  public CheckpointSearch(Inventory inventory, List<PricedUnit> offered, VictimRule rule,
      Function<List<PricedUnit>, Optional<Choice>> search) {
    this.inventory = inventory;
    this.offered = offered;
    this.rule = rule;
    this.search = search;
  }

  /** Returns the units at their prices since their checkpoints if all are of one queue, so that one step is enough. */
  public static List<PricedUnit> pricedWithinOneQueue(List<PricedUnit> units) {
    boolean isOneQueue = units.stream().map(PricedUnit::queues).distinct().limit(2).count() == 1;
    return isOneQueue ? units.stream().map(PricedUnit::sinceCheckpoint).toList() : units;
  }

  /** Returns a choice from the same queues that loses less, or else the given one. */
  public Choice improve(Choice first) {
    Choice best = first;
    for (List<String> giver : first.units().stream().map(PricedUnit::queues).distinct().toList()) {
      best = improveIn(giver, best).orElse(best);
    }
    return best;
  }

  /** The giver has several names only for a gang whose members name different queues. */
  private Optional<Choice> improveIn(List<String> giver, Choice current) {
    List<PricedUnit> own = Stream.concat(current.units().stream(), offered.stream()).filter(unit -> unit.queues().equals(giver)).toList();
    if (own.stream().noneMatch(PricedUnit::hasSavedWork)) {
      return Optional.empty();
    }
    Set<PricedUnit> ofOthers = current.units().stream().filter(unit -> !unit.queues().equals(giver)).collect(Collectors.toSet());
    Map<PricedUnit, PricedUnit> originals = new LinkedHashMap<>();
    var before = new VictimSet(inventory);
    for (PricedUnit unit : Stream.concat(current.units().stream(), own.stream()).distinct().toList()) {
      PricedUnit repriced = ofOthers.contains(unit) ? unit.withLoss(EvictionHarm.NONE) : unit.sinceCheckpoint();
      originals.put(repriced, unit);
      if (current.units().contains(unit)) {
        before.add(repriced);
      }
    }
    VictimPrice toBeat = before.price().withLoss(before.price().loss().plus(rule.furtherLoss(before)));
    return search.apply(new ArrayList<>(originals.keySet())).filter(found -> found.price().isBelow(toBeat))
        .map(found -> new Choice(found.placed(), found.units().stream().map(unit -> Objects.requireNonNull(originals.get(unit))).toList(),
            current.price()))
        .filter(found -> found.units().containsAll(ofOthers) && found.units().size() > ofOthers.size());
  }
}
