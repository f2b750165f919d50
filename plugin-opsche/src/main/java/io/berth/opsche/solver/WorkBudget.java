package io.berth.opsche.solver;

import io.berth.framework.Cancellation;
import java.time.Duration;

/** A time limit expressed in search steps. A step is one look at a node or a pod. */
final class WorkBudget {
  /** A little less than one idle core manages; {@code benchmarks/opsche-snapshot} prints the time actually used. */
  private static final long STEPS_PER_MILLISECOND = 10_000;

  private final long total;
  private final Cancellation stop;
  private long used;
  private long withheld;
  private boolean ranOut;

  WorkBudget(Duration limit, Cancellation stop) {
    this.total = Math.max(STEPS_PER_MILLISECOND, steps(limit));
    this.stop = stop;
  }

  static long steps(Duration time) {
    return Math.min(time.toMillis(), Integer.MAX_VALUE) * STEPS_PER_MILLISECOND;
  }

  void spend(int steps) {
    used += steps;
  }

  long total() {
    return total;
  }

  long used() {
    return used;
  }

  /** Returns the steps left; none once the search is stopped. */
  long remaining() {
    return isStopped() ? 0 : Math.max(0, total - withheld - used);
  }

  /** Returns whether more than these steps are left. If not, the search counts as cut short. */
  boolean hasMoreThan(long steps) {
    ranOut |= remaining() <= steps;
    return remaining() > steps;
  }

  boolean ranOut() {
    return ranOut;
  }

  /** Hides steps from the present stage of the search, until the next call. */
  void withhold(long steps) {
    withheld = steps;
  }

  boolean isStopped() {
    return stop.isCancelled();
  }
}
