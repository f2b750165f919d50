package io.berth.opsche.config;

import java.util.Locale;

/** The trigger that starts a run. */
public enum Mode {
  /** A pod fits no node. */
  SCHEDULING_FAILURE,
  /** An interval has passed. */
  PERIODIC,
  /** The set of pending pods has not changed for a while. */
  STABLE_QUEUE;

  /** Returns the spelling used in configuration files. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
