package io.berth.services.internal.victims;

import java.util.Comparator;

/**
 * The price by which sets of {@linkplain VictimUnit victims} are ranked. The first component that differs decides.
 *
 * @param lastResorts the number of pods that break a disruption budget, or that the policy takes only if there is no other way
 */
public record VictimPrice(int lastResorts, int highestPriority, EvictionHarm loss) implements Comparable<VictimPrice> {
  public static final VictimPrice FREE = new VictimPrice(0, Integer.MIN_VALUE, EvictionHarm.NONE);

  private static final Comparator<VictimPrice> ORDER =
      Comparator.comparingInt(VictimPrice::lastResorts).thenComparingInt(VictimPrice::highestPriority).thenComparing(VictimPrice::loss);

  public VictimPrice plus(VictimPrice other) {
    return new VictimPrice(lastResorts + other.lastResorts, Math.max(highestPriority, other.highestPriority), loss.plus(other.loss));
  }

  public VictimPrice withLoss(EvictionHarm other) {
    return new VictimPrice(lastResorts, highestPriority, other);
  }

  public boolean isBelow(VictimPrice other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(VictimPrice other) {
    return ORDER.compare(this, other);
  }
}
