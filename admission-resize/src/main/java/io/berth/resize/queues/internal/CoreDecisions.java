package io.berth.resize.queues.internal;

import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueUsage;
import java.util.function.BiFunction;

/** A scheduler's control over the cores of semi-preemptible gangs. Only the scheduler can tell a trial from a real change. */
public interface CoreDecisions {
  /** Leaves all decisions to {@link #settle}. The callback runs after each change of the accounting that leaves one {@link #isDue}. */
  void settleOnRequest(Runnable onDue);

  /** Returns whether a gang has changed, or a borrower waits for quota to join its core. */
  boolean isDue();

  /**
   * Promotes the borrowers that the quota covers, and records the cores. Must not be called in a trial.
   *
   * @param held returns the room that is kept from a pod in the queue with the given name
   */
  void settle(BiFunction<QueuePod, String, QueueUsage> held);
}
