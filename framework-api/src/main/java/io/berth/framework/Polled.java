package io.berth.framework;

import java.time.Duration;
import java.util.Optional;

/**
 * A value that the scheduler {@linkplain Handle#poll polls} from a source outside the cluster. Thread-safe.
 *
 * <p>Both results change only between the scheduler's tasks. The scheduler then clears its caches, and retries the pods that the polling
 * plugin has rejected. So a plugin needs neither a signature nor an event for them.
 *
 * @param <T> the type of the source's answers
 */
public interface Polled<T> {
  /** Returns the latest answer, which stays while later polls fail. It is empty if the source has never answered. */
  Optional<T> latest();

  /**
   * Returns how old the latest answer was when the last poll ended. That is zero while the source answers, and grows with each failed poll.
   * It stands still between polls, so that a result which rests on it can be cached; the true age is higher by up to a period and a
   * time-out. Without any answer, it counts from the first poll. A value that a test or a simulation has given does not age.
   */
  Duration age();
}
