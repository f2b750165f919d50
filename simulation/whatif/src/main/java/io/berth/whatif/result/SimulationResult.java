package io.berth.whatif.result;

import java.util.List;
import java.util.Map;

/** The state of a cluster at the end of a run. */
public interface SimulationResult extends Answer {
  /** Returns the pods that the scheduler has placed, in the order of the input. Pods that were running before are not among them. */
  List<Placement> placements();

  /** Returns the pods that have no node, in the order of the input. */
  List<PendingPod> pending();

  /** Returns the pods that were evicted for others, in order. */
  List<Preemption> preemptions();

  /** Returns the effects of the applied manifests on pods; empty if nothing was applied. */
  List<PodChange> changes();

  /**
   * Returns the workloads that lack pods or have outdated ones, such as {@code Deployment shop/web}, each with the reason. A pod that a
   * quota refuses is never created, so it shows here and not among the {@link #pending} ones.
   */
  Map<String, String> incomplete();

  /** Returns the nodes with the requests of their pods, in the order of the input. */
  List<NodeUsage> nodes();

  /** Returns whether no pod is pending and no workload is incomplete. */
  default boolean everythingRuns() {
    return pending().isEmpty() && incomplete().isEmpty();
  }
}
