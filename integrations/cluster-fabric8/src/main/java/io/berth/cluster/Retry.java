package io.berth.cluster;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rule by which a request is sent again.
 *
 * <p>Source: client-go/rest/with_retry.go (checkWait) and pkg/scheduler/util/utils.go (Retriable), v1.38.0-rc.0.
 */
enum Retry {
  /** For a request whose sender repeats it, because the reason for it may end meanwhile. */
  NEVER,
  /** After a 429 or a server error that has a {@code Retry-After}, up to ten times. */
  WHEN_TOLD,
  /** For an idempotent request: also after any other 429, server error or lost connection, up to four times. */
  AFTER_ERRORS;

  private static final int MAX_WHEN_TOLD = 10;
  private static final List<Duration> BACKOFF = Stream.of(10, 50, 250, 1250).map(Duration::ofMillis).toList();

  /** Returns the time until the next attempt, or {@code null} if this answer is final. */
  @Nullable Duration pause(Answer answer, int retries) {
    boolean passing = answer.code() == 429 || answer.code() >= 500 || (answer.code() == 0 && answer.wasSent());
    if (this == NEVER || !passing) {
      return null;
    }
    if (answer.hasRetryAfter()) {
      return retries < MAX_WHEN_TOLD ? Duration.ofSeconds(answer.retryAfterSeconds()) : null;
    }
    return this == AFTER_ERRORS && retries < BACKOFF.size() ? BACKOFF.get(retries) : null;
  }
}
