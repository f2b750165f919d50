package io.berth.opsche.snapshot.internal;

import io.berth.framework.Handle;

/** The rule that decides whether a plan avoids taking all ready pods of a workload. */
public enum Outages {
  /** The rule of the plugin. */
  COUNTED,
  /** The rule of the paper's experiment, whose workloads serve nobody. */
  IGNORED;

  /** Sets this rule for a scheduler that has none yet, and returns the rule in force. */
  public Outages unlessSet(Handle handle) {
    return handle.shared(Outages.class, () -> this);
  }
}
