package io.berth.framework;

import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;

/**
 * A plugin that sets its own resources aside for a pod, once a node has been chosen and before the pod is bound.
 *
 * <p>A plugin is created for each profile, and only the instance of the pod's profile is called. Keep the record of a resource that all
 * profiles hand out in an object from {@link Handle#shared}. For plain sums, {@link Handle#usage} needs no record at all.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface ReservePlugin extends Plugin {
  /** Takes what the pod needs on the node. If one plugin fails, unreserve is called for all, in reverse order. */
  Status reserve(CycleState state, PodInfo pod, String nodeName);

  /**
   * Releases the reservation after Reserve, Permit, PreBind or Bind has failed. Must be idempotent, and may be called without a reserve.
   *
   * <p><b>Never called for a pod that was bound</b>, not even when that pod finishes or is deleted. Count pods with {@link Handle#usage},
   * or release them from a pod informer.
   */
  void unreserve(CycleState state, PodInfo pod, String nodeName);

  /**
   * Returns whether the search for a pod group calls {@link #reserve} and {@link #unreserve} for the members that it tries, so that Filter
   * sees them. Return false if Filter does not depend on Reserve. A plugin with {@link TrialExtensions} gets those calls instead.
   */
  default boolean reservesInPodGroupSearch() {
    return !(this instanceof TrialExtensions);
  }
}
