package io.berth.framework.planning;

import io.berth.framework.CycleState;
import io.berth.framework.Plugin;
import io.berth.framework.model.PodInfo;

/**
 * Callbacks for a plugin whose Filter depends on its own records of placed pods, such as allocated devices. A plugin that reads only the
 * snapshot or usage books needs none. Each callback goes to the plugin of every profile, on the scheduler's thread.
 */
public interface TrialExtensions extends Plugin {
  /** A trial has taken the pod off the node that it names. */
  void removedInTrial(PodInfo pod);

  /**
   * A trial has put the pod on the node that it names.
   *
   * @param state the state after PreFilter and Filter of the pod's profile
   */
  void placedInTrial(CycleState state, PodInfo pod);

  /** The trial is over: discard its changes. Must not throw. */
  void trialEnded();
}
