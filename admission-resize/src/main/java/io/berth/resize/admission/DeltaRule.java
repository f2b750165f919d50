package io.berth.resize.admission;

/** The formula for the growth of a resize. Growth is computed per resource and is never negative. */
public enum DeltaRule {
  /** The proposed effective request minus the old one. An inherited Infeasible condition counts for the old pod only. */
  EFFECTIVE,
  /**
   * KAI-Scheduler's formula: the proposed spec minus the old effective request, for the resources whose spec total changes. It misses
   * growth that an earlier, infeasible resize left in the spec.
   */
  KAI
}
