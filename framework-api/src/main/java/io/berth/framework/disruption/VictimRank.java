package io.berth.framework.disruption;

import java.util.Comparator;

/**
 * A pod's importance in preemption.
 *
 * @param priority counts in place of the pod's own, for preemptors and for victims
 * @param leader whether the pod's job cannot go on without it, so that it goes last among equal priorities
 */
public record VictimRank(int priority, boolean leader) {
  /** Orders ranks with the most important first. */
  public static final Comparator<VictimRank> MOST_IMPORTANT_FIRST =
      Comparator.comparingInt(VictimRank::priority).thenComparing(VictimRank::leader).reversed();
}
