package io.berth.services.internal.base;

import io.berth.framework.CycleState;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.TrialExtensions;
import java.util.function.Consumer;

/**
 * The plugin that can allocate the devices of several members of a gang together. A member <em>joins</em> a node by allocating its claims
 * with those of the members that the running trial has put there, as if they were one pod. No other allocation changes.
 *
 * <p>For example, members ask for two GPUs or else one, and two of them have taken all four GPUs of a node. A third can join them, and the
 * three then have two, one and one.
 */
public interface JointAllocator extends TrialExtensions {
  /** Returns whether the trial has allocated claims on the node for the gang of this pending pod, which could get other devices. */
  boolean canJoin(PodInfo pod, String node);

  /** Returns a new state in which a pod joins the node. It is valid for PreFilter, for Filter on that node, and for the trial's placement. */
  CycleState stateToJoin(String node);

  /** Returns a step for a new cycle state, after which its pod gets exactly the devices that the trial has for its claims now. */
  Consumer<CycleState> keepDevices();

  /** Returns the allocations that earlier attempts have left to pending pods. */
  LeftoverClaims leftovers();
}
