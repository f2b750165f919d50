package io.berth.resize.queues;

import java.util.Locale;

/** The two bounds of a queue, in the order in which they are checked. */
public enum Bound {
  /** The bound for all pods. */
  LIMIT,
  /** The guaranteed amount, which bounds non-preemptible pods only. */
  QUOTA;

  /** Returns whether this bound applies to a pod. */
  public boolean appliesTo(boolean preemptible) {
    return this == LIMIT || !preemptible;
  }

  /** Returns the usage figure that is compared with this bound. */
  public QueueAmounts used(QueueUsage usage) {
    return this == LIMIT ? usage.allocated() : usage.allocatedNonPreemptible();
  }

  /** Returns KAI's name of the figure that {@link #used} returns. */
  public String usageName() {
    return this == LIMIT ? "Allocated" : "AllocatedNonPreemptible";
  }

  /** Returns KAI's reason for exceeding this bound, as used in conditions and events. */
  public String reason() {
    return this == LIMIT ? "OverLimit" : "NonPreemptibleOverQuota";
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
