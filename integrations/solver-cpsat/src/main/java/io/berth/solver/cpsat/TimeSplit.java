package io.berth.solver.cpsat;

/**
 * The paper's division of a time limit, in seconds. The share alpha is reserved evenly for the phases. A phase may use all time that is
 * not reserved for later ones, so unused time carries over.
 */
record TimeSplit(double total, double alpha, int phases) {
  /** Returns the limit of a phase, counted from 0, that starts after the given time. */
  double limit(int phase, double elapsed) {
    return Math.max(0, total - elapsed - alpha * total * (phases - 1 - phase) / phases);
  }
}
