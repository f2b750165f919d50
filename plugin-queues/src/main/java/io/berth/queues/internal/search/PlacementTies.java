package io.berth.queues.internal.search;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.services.internal.gangs.IndexedGroup;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets the placement scores choose among the equally cheap choices of a gang, if its profile has a custom plugin for them. A score never
 * outweighs a price, so a preference costs no further work. For example, two racks run equal borrowers, and the gang reclaims the rack that
 * has its data.
 */
final class PlacementTies {
  private static final long NO_SCORE = -1;

  private final List<Placement> placements;
  private final Trials trials;
  private final boolean areScored;

  PlacementTies(WaitingJob job, List<Placement> placements, Trials trials) {
    this.placements = placements;
    this.trials = trials;
    this.areScored = placements.size() > 1 && job.gang() instanceof IndexedGroup gang && gang.scoresEqualCosts(job.head());
  }

  boolean areScored() {
    return areScored;
  }

  /** Returns the cheapest choice. Of several, it is the first with the best score. */
  @Nullable Choice bestOf(List<Choice> choices) {
    Choice first = choices.stream().min(Choice.CHEAPEST_FIRST).orElse(null);
    if (first == null || !areScored) {
      return first;
    }
    List<Choice> cheapest = choices.stream().filter(choice -> Choice.CHEAPEST_FIRST.compare(choice, first) == 0).toList();
    if (cheapest.size() == 1) {
      return first;
    }
    List<Long> scores = cheapest.stream().map(this::scoreOf).toList();
    return cheapest.get(scores.indexOf(Collections.max(scores)));
  }

  /** The placements of a plugin may overlap, so several may have all nodes of a choice. */
  private long scoreOf(Choice choice) {
    Set<String> nodes = Set.copyOf(choice.placed().stream().map(PodInfo::nodeName).toList());
    return placements.stream().filter(placement -> placement.nodes().stream().filter(nodes::contains).count() == nodes.size())
        .flatMapToLong(placement -> trials.score(placement, choice.placed(), choice.victims()).stream()).max().orElse(NO_SCORE);
  }
}
