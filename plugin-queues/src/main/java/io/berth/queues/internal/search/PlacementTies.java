package io.berth.queues.internal.search;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.services.internal.gangs.IndexedGroup;
import io.berth.services.internal.victims.EvictionHarm;
import io.berth.services.internal.victims.VictimPrice;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a profile's custom placement scores choose among the choices of a gang that are about as cheap as the cheapest. Real victims never
 * lose exactly the same work, so a choice may lose a tenth more, and five minutes more of the cheapest choice's victims. It must be no
 * worse in any other way.
 *
 * <p>For example, the borrowers of one rack have run for 100 minutes. The gang reclaims the rack that has its data instead, if equal
 * borrowers there have run for up to 115 minutes.
 */
final class PlacementTies {
  private static final long NO_SCORE = -1;
  private static final int PARTS_OF_THE_LOSS = 10;
  private static final Duration FURTHER_TIME = Duration.ofMinutes(5);

  private final List<Placement> placements;
  private final Trials trials;
  private final boolean areScored;

  PlacementTies(WaitingJob job, List<Placement> placements, Trials trials) {
    this.placements = placements;
    this.trials = trials;
    this.areScored = placements.size() > 1 && job.gang() instanceof IndexedGroup gang && gang.hasCustomScores(job.head());
  }

  /** Returns whether a domain with this guess of its price may tie with the domain of a choice, which had the other guess. */
  boolean mayTie(VictimPrice guess, Choice found, VictimPrice guessOfFound) {
    return areScored && isClose(guess, guessOfFound, found.units());
  }

  /** Returns the choice with the best score among those that are about the cheapest. Of equal scores, the cheapest wins. */
  @Nullable Choice bestOf(List<Choice> choices) {
    Choice cheapest = choices.stream().min(Choice.CHEAPEST_FIRST).orElse(null);
    if (cheapest == null || !areScored) {
      return cheapest;
    }
    int victims = cheapest.victims().size();
    List<Choice> close = choices.stream()
        .filter(choice -> choice.victims().size() <= victims && isClose(choice.price(), cheapest.price(), cheapest.units()))
        .sorted(Choice.CHEAPEST_FIRST).toList();
    if (close.size() == 1) {
      return cheapest;
    }
    List<Long> scores = close.stream().map(this::scoreOf).toList();
    return close.get(scores.indexOf(Collections.max(scores)));
  }

  private static boolean isClose(VictimPrice price, VictimPrice least, List<PricedUnit> unitsOfLeast) {
    EvictionHarm loss = least.loss();
    EvictionHarm most = unitsOfLeast.stream().map(unit -> LostWork.of(unit.charge(), FURTHER_TIME, loss.effect()))
        .reduce(loss.plus(loss.dividedBy(PARTS_OF_THE_LOSS)), EvictionHarm::plus);
    return !least.withLoss(most).isBelow(price) && price.loss().effect().compareTo(loss.effect()) <= 0;
  }

  /** The placements of a plugin may overlap, so several may have all nodes of a choice. */
  private long scoreOf(Choice choice) {
    List<String> nodes = choice.placed().stream().map(PodInfo::nodeName).distinct().toList();
    return placements.stream().filter(placement -> placement.nodes().containsAll(nodes))
        .flatMapToLong(placement -> trials.score(placement, choice.placed(), choice.victims()).stream()).max().orElse(NO_SCORE);
  }
}
