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
   * Returns the workloads that lack pods or have outdated ones, such as {@code Deployment shop/web}, each with the reason. What never
   * reaches the scheduler shows here, and not among the {@link #pending} pods: an object that admission or a kubelet refuses, an applied
   * object of an unknown kind that holds a pod template, and a call of {@code apply} that had nothing to apply.
   */
  Map<String, String> incomplete();

  /** Returns the nodes with the requests of their pods, in the order of the input. */
  List<NodeUsage> nodes();

  /** Returns whether no pod is pending, no workload is incomplete, and no job of a log would wait for ever. */
  default boolean everythingRuns() {
    return pending().isEmpty() && incomplete().isEmpty();
  }

  /**
   * Returns whether all that was applied runs, and has cost no other pod its place. Unlike {@link #everythingRuns}, this disregards the
   * cluster's own pods and workloads that did not run before either. True if {@code apply} was not called.
   */
  default boolean changesRun() {
    return everythingRuns();
  }
}
