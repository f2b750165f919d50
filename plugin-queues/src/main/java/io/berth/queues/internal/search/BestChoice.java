package io.berth.queues.internal.search;

import io.berth.services.internal.victims.VictimPrice;
import org.jspecify.annotations.Nullable;

/** The cheapest allowed choice so far in one topology domain. Of equal choices, the first stays. */
final class BestChoice {
  private final VictimRule rule;
  private @Nullable Choice choice;
  private @Nullable Choice firstRefused;

  BestChoice(VictimRule rule) {
    this.rule = rule;
  }

  @Nullable Choice get() {
    return choice;
  }

  /** Under KAI's rules the order of queues has made the first choice, and only a budget is a reason for another. */
  boolean isDearerThan(VictimPrice price) {
    return choice == null || (rule.putsGiversFirst() ? price.lastResorts() < choice.price().lastResorts() : price.isBelow(choice.price()));
  }

  /** Spares the needless victims of a draft that makes room, and keeps it if it is then allowed and cheaper. */
  void spareAndCompare(Draft draft) {
    draft.spare(draft::makesRoom);
    if (isDearerThan(draft.victims.price()) && draft.isAllowed()) {
      Choice spared = draft.toChoice(draft.table.placement());
      if (isDearerThan(spared.price())) {
        if (rule.holdsAfterRestarts(spared)) {
          choice = spared;
        } else if (firstRefused == null) {
          firstRefused = spared;
        }
      }
    }
  }

  /** Returns the first allowed choice that the rule has refused once the job had its nodes, for its demand there or for restarts. */
  @Nullable Choice firstRefused() {
    return firstRefused;
  }
}
