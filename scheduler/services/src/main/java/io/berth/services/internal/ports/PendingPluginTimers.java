package io.berth.services.internal.ports;

import java.time.Instant;
import java.util.function.BooleanSupplier;

/**
 * The end of the plugins' short timers that change an outcome, such as a wait for another controller. The scheduler is idle meanwhile, so a
 * simulation would otherwise end too early. For the scheduler's thread.
 */
public final class PendingPluginTimers {
  private Instant lastEnd = Instant.MIN;
  private BooleanSupplier expiringHolds = () -> false;

  /** Records a timer that ends at this time. */
  public void add(Instant end) {
    lastEnd = end.isAfter(lastEnd) ? end : lastEnd;
  }

  /** Returns whether a timer ends after this time. */
  public boolean lastBeyond(Instant time) {
    return lastEnd.isAfter(time);
  }

  /** Sets the test behind {@link #hasExpiringHolds}. Most holds end early, so their ends are not {@linkplain #add added}. */
  public void findExpiringHoldsWith(BooleanSupplier test) {
    expiringHolds = test;
  }

  /** Returns whether room or quota is held for lost members, replicas or new nodes. Unlike a turn, such a hold has a period of its own. */
  public boolean hasExpiringHolds() {
    return expiringHolds.getAsBoolean();
  }
}
