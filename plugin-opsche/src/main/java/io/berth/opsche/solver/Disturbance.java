package io.berth.opsche.solver;

/**
 * The harm that an assignment does to running pods. None of its parts falls when a further pod leaves.
 *
 * <p>For example, both replicas of a new workload cost less to move than one old replica each of two others. But the first plan has an
 * outage and the second has none, so the second is better. It would not be if it took three moves.
 *
 * @param weight the moves and evictions, weighted by the pods' priorities
 * @param outages the workloads that lose all their ready pods
 * @param cost the same sum as {@code weight}, with each pod's move cost as a factor
 */
record Disturbance(long weight, int outages, long cost) {
  /** Worse than any assignment. */
  static final Disturbance MOST = new Disturbance(Long.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

  /** Returns whether this is the lesser harm. An outage outweighs any move cost, but no move. */
  boolean isBelow(Disturbance other) {
    if (outages == other.outages) {
      return cost < other.cost;
    }
    return weight == other.weight ? outages < other.outages : weight < other.weight;
  }
}
