package io.berth.services.internal.waiting;

import java.util.Locale;

/** The ways in which a waiting job can get room, in the order in which it tries them. Each has one entry in the {@link Refusals}. */
public enum Remedy {
  /** The gates before the scheduling queue, such as the limits of a tenant queue. */
  ADMISSION,
  /** Room that is free now. */
  PLACEMENT,
  RECLAIM,
  /** The check before a preemption, for room that is coming free and for the owners of quotas. */
  PREEMPTION_CHECK,
  PREEMPTION,
  PLAN,
  BACKFILL,
  /** The request for room that one of the searches has opened. */
  EVICTION;

  /** Returns whether one member of a gang asks the remedy for all, so that the answer is recorded for all. */
  boolean isAskedByOneMember() {
    return this == PREEMPTION_CHECK || this == PLAN;
  }

  /** Returns the name in messages and JSON. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
