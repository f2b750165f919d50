package io.berth.services.internal.victims;

import java.util.Comparator;

/**
 * The harm of evicting some pods, by which tenant queues rank victims after disruption budgets and priority. Lost work decides first. It
 * is zero under KAI's rules, where only the effect on the jobs counts. The figures only order victims, and need not be exact.
 *
 * <p>For example, a pod with eight GPUs that has run for 20 hours loses 160 GPU-hours, and two with four GPUs and ten minutes lose 1.3.
 *
 * @param effect the worst effect on any of the pods' jobs
 */
public record EvictionHarm(double gpuSeconds, double cpuSeconds, Effect effect) implements Comparable<EvictionHarm> {
  public static final EvictionHarm NONE = new EvictionHarm(0, 0, Effect.TAKES_YOUNGEST_SPARE);

  private static final Comparator<EvictionHarm> ORDER =
      Comparator.comparingDouble(EvictionHarm::gpuSeconds).thenComparingDouble(EvictionHarm::cpuSeconds)
          .thenComparing(EvictionHarm::effect);

  /** The effect of evictions on a job, from the mildest to the worst. */
  public enum Effect {
    /** The job loses only the members that it has got last, beyond its minimum. */
    TAKES_YOUNGEST_SPARE,
    /** The job loses other members, or a subgroup, and still keeps its minimum. */
    SHRINKS_JOB,
    ENDS_JOB
  }

  public EvictionHarm plus(EvictionHarm other) {
    return new EvictionHarm(gpuSeconds + other.gpuSeconds, cpuSeconds + other.cpuSeconds,
        effect.compareTo(other.effect) > 0 ? effect : other.effect);
  }

  /** Returns the harm without a part of its work. The effect stays. */
  public EvictionHarm minus(EvictionHarm part) {
    return new EvictionHarm(Math.max(0, gpuSeconds - part.gpuSeconds), Math.max(0, cpuSeconds - part.cpuSeconds), effect);
  }

  public EvictionHarm dividedBy(double parts) {
    return new EvictionHarm(gpuSeconds / parts, cpuSeconds / parts, effect);
  }

  @Override
  public int compareTo(EvictionHarm other) {
    return ORDER.compare(this, other);
  }
}
