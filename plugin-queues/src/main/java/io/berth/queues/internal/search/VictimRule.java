package io.berth.queues.internal.search;

import io.berth.services.internal.victims.EvictionHarm;
import java.util.Comparator;

/**
 * The rule for which sets of units may go for one job. Its answers depend on the set alone, and not on the order in which a search has picked
 * the units. The defaults are those of a preemption, for which any of its units may go.
 */
public interface VictimRule {
  VictimRule PREEMPTION = new VictimRule() {};

  /** Returns whether the unit can be a victim at all. */
  default boolean mayEvict(PricedUnit unit) {
    return true;
  }

  /** Returns whether a set is still possible after a unit was added to it. If it is not, no larger set is. */
  default boolean mayGive(VictimSet victims, PricedUnit added) {
    return true;
  }

  /** Returns whether exactly this set may go. */
  default boolean allows(VictimSet victims) {
    return true;
  }

  /** Returns whether the unit lowers the usage by which the job is judged. It may then be needed although the job fits without it. */
  default boolean freesQuota(PricedUnit unit) {
    return false;
  }

  /** Returns the loss that an allowed set causes beyond the prices of its units. */
  default EvictionHarm furtherLoss(VictimSet victims) {
    return EvictionHarm.NONE;
  }

  /** Returns whether an allowed choice still holds once its victims have been replaced. This may take a trial. */
  default boolean holdsAfterRestarts(Choice choice) {
    return true;
  }

  /** Returns the order in which queues give their next victim. The comparator follows the changes of the set. */
  default Comparator<String> giverOrder(VictimSet victims) {
    return Comparator.comparingInt(anyQueue -> 0);
  }

  /** Returns whether that order comes before priority and loss, as in KAI. Otherwise it only breaks their ties. */
  default boolean putsGiversFirst() {
    return false;
  }
}
