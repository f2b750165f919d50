package io.berth.services.internal.room;

import java.time.Duration;

/** What became of one victim. */
sealed interface Eviction {
  /** It had not been bound yet, and is taken back without a request to the cluster. */
  record InMemory() implements Eviction {}

  /** The cluster has accepted its deletion. */
  record Accepted() implements Eviction {}

  /** It was gone before. */
  record AlreadyGone() implements Eviction {}

  /**
   * It stays.
   *
   * @param retryAfter how long the cluster wants to be left alone; zero when it did not say
   * @param throttled whether the cluster only asked to slow down
   */
  record Refused(String message, Duration retryAfter, boolean throttled) implements Eviction {}
}
