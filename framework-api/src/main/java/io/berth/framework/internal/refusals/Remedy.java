package io.berth.framework.internal.refusals;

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
  BACKFILL;

  /** Returns the name in messages and JSON. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
