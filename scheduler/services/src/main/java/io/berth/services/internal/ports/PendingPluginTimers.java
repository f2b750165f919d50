package io.berth.services.internal.ports;

import java.time.Instant;

/**
 * The end of the plugins' short timers that change an outcome, such as a wait for another controller. The scheduler is idle meanwhile, so a
 * simulation would otherwise end too early. For the scheduler's thread.
 */
public final class PendingPluginTimers {
  private Instant lastEnd = Instant.MIN;

  /** Records a timer that ends at this time. */
  public void add(Instant end) {
    lastEnd = end.isAfter(lastEnd) ? end : lastEnd;
  }

  /** Returns whether a timer ends after this time. */
  public boolean lastBeyond(Instant time) {
    return lastEnd.isAfter(time);
  }
}
