package io.berth.simulator.internal;

import io.berth.framework.Timers;
import java.time.Duration;
import java.time.Instant;

/**
 * A scheduler's view of virtual time that behaves like a machine's clock: each read advances it by a microsecond, and timers fire a
 * millisecond late. Berth's own checks use it to find code that expects two reads to be equal.
 *
 * <p>Only this view advances, and the simulation catches up with it. For example, a task at 12:00:00 reads the clock three times, and
 * sees 12:00:00.000003 last. The cluster still has 12:00:00, and a task a second later begins at 12:00:01 again.
 *
 * <p>Not thread-safe.
 */
public final class MovingClock implements Timers {
  private static final long NANOS_PER_READ = 1_000;
  /** The same for all timers, which therefore keep their order. */
  private static final Duration LATENESS = Duration.ofMillis(1);

  private final Timers simulated;
  private long lastRead;

  public MovingClock(Timers simulated) {
    this.simulated = simulated;
    this.lastRead = simulated.nanoTime();
  }

  @Override
  public Instant now() {
    return simulated.now().plusNanos(nanoTime() - simulated.nanoTime());
  }

  @Override
  public long nanoTime() {
    lastRead = Math.max(lastRead, simulated.nanoTime()) + NANOS_PER_READ;
    return lastRead;
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    Duration lead = Duration.ofNanos(nanoTime() - simulated.nanoTime());
    return simulated.schedule(lead.plus(LATENESS).plus(delay.isNegative() ? Duration.ZERO : delay), task);
  }

  @Override
  public boolean isVirtual() {
    return true;
  }
}
