package io.berth.services.internal.gangs;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Bounds the time for which a gang that breaks again and again keeps room idle. Each gang has half an hour, and gets back a tenth of the
 * time that passes.
 *
 * <p>For example, a gang waits ten minutes for its members, three times in a row. It has five minutes left, and all of its allowance again
 * four and a half hours later.
 */
public final class IdleAllowance {
  private static final Duration FULL = Duration.ofMinutes(30);
  private static final int RECOVERY = 10;

  /** When each gang has its full allowance again, by its ID. */
  private final Map<String, Instant> fullAt = new HashMap<>();

  /** Returns when the allowance is spent if the gang is idle from this time on. */
  public Instant spentAt(String gang, Instant start) {
    return start.plus(FULL).minus(Duration.between(start, fullAt(gang, start)).dividedBy(RECOVERY));
  }

  /** Records that the gang has been idle from the start until now. */
  public void spend(String gang, Instant start, Instant now) {
    Instant end = Collections.min(List.of(now, spentAt(gang, start)));
    if (end.isAfter(start)) {
      fullAt.put(gang, fullAt(gang, start).plus(Duration.between(start, end).multipliedBy(RECOVERY)));
    }
    fullAt.values().removeIf(now::isAfter);
  }

  private Instant fullAt(String gang, Instant earliest) {
    return Collections.max(List.of(earliest, fullAt.getOrDefault(gang, earliest)));
  }
}
