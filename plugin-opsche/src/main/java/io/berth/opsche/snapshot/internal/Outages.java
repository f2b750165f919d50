package io.berth.opsche.snapshot.internal;

/** The rule that decides whether a plan avoids taking all ready pods of a workload. */
public enum Outages {
  /** The rule of the plugin. */
  COUNTED,
  /** The rule of the paper's experiment, whose workloads serve nobody. */
  IGNORED
}
