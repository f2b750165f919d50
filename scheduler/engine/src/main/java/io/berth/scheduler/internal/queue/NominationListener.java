package io.berth.scheduler.internal.queue;

import io.berth.framework.NominationLoss;
import io.berth.framework.model.PodInfo;

/** Hears of new and lost nominations, on the scheduler's own thread. The nominator has already forgotten a lost one. */
@FunctionalInterface
public interface NominationListener {
  /**
   * A nomination is lost.
   *
   * @param pod as the nominator knew it
   * @param nodeName the node that it was nominated to
   */
  void lost(PodInfo pod, String nodeName, NominationLoss loss);

  /**
   * Called when a nomination has been recorded, after the loss of the nomination that it replaces.
   *
   * @param repeated whether the scheduler has nominated the pod to the same node again
   */
  default void added(PodInfo pod, String nodeName, boolean repeated) {}
}
