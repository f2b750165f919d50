package io.berth.opsche.config;

import java.util.Locale;

/** The restriction on unprotected pods outside of an active plan. */
public enum Hold {
  /** They are placed only on nodes that the plan does not touch. */
  PLAN_NODES,
  /** They wait until the plan ends, as in the paper. */
  ALL;

  /** Returns the spelling used in configuration files. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
