package io.berth.framework.disruption;

import io.berth.framework.config.ArgsReader;

/**
 * An operator's limits on the evictions of reclaims or plans.
 *
 * @param maxPerMinute a request is refused if reclaims and plans together would have more victims in a minute; 0 for no limit
 * @param reportOnly whether requests with victims are only reported, and then refused
 */
public record EvictionLimits(int maxPerMinute, boolean reportOnly) {
  /** No limits. */
  public static final EvictionLimits NONE = new EvictionLimits(0, false);

  /** Rejects a negative limit. */
  public EvictionLimits {
    if (maxPerMinute < 0) {
      throw new IllegalArgumentException("maxEvictionsPerMinute is " + maxPerMinute + "; use a positive number, or 0 for no limit");
    }
  }

  /** Reads a plugin's arguments {@code maxEvictionsPerMinute} and {@code reportOnly}. Problems are added to the reader's. */
  public static EvictionLimits read(ArgsReader reader) {
    int max = reader.int32("maxEvictionsPerMinute", 0);
    if (max < 0) {
      reader.problems().add(reader.path("maxEvictionsPerMinute"), "is " + max + "; use a positive number, or 0 for no limit");
    }
    return new EvictionLimits(Math.max(0, max), reader.bool("reportOnly", false));
  }
}
