package io.berth.framework.planning;

import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.function.Function;

/**
 * Access to the cluster outside of a scheduling cycle. Call it on the scheduler's thread: in a task of {@link
 * io.berth.framework.Handle#schedulingExecutor()}, or in PostFilter. Calls from other extension points of a scheduling cycle, and from a
 * trial, throw {@link IllegalStateException}.
 *
 * <p>Each method updates the snapshot and the plugins' indexes. A PostFilter plugin must not run Filter with its cycle state afterwards;
 * for the PostFilter plugins after it, the scheduler filters the pod again.
 */
public interface Planning {
  /**
   * Returns whether the scheduler has read all kinds that the caller's profile requires, and is not closed. Otherwise a snapshot may lack
   * nodes and pods, and a lister or the disruption budgets may be empty although objects exist.
   */
  boolean isSynced();

  /** Returns whether the scheduler runs cycles: it has started, is no standby, is healthy and open. Background work stops otherwise. */
  boolean isRunning();

  /** Returns whether the scheduler is closed. A plugin that polls must stop then, because an embedder's timers keep running. */
  default boolean isClosed() {
    return false;
  }

  /** Returns whether a trial, an explanation or the search for a pod group is running plugins, which must then leave no trace. */
  default boolean isInTrial() {
    return false;
  }

  /** Returns the cluster as it is now, with reserved pods. The snapshot is immutable and may be passed to other threads. */
  Snapshot currentSnapshot();

  /**
   * Runs the function on a copy of the current cluster and returns its result. Every change is rolled back, also if it throws.
   * Activations and events that listeners raise meanwhile take effect after the trial. While a profile lacks a required kind, its pods fit
   * no node and cannot be nominated.
   */
  <T> T trial(Function<Trial, T> steps);

  /**
   * Nominates a pending pod to a node, so that its room and its devices are held against pods of equal or lower priority. The nomination is
   * written to the pod's status. It ends like any other, or by {@link #withdraw}.
   *
   * @param victims the pods that leave the node for it; the caller evicts them
   * @return success, or why nothing is held
   */
  Status nominate(PodInfo pod, String nodeName, List<PodInfo> victims);

  /**
   * Clears the pod's nomination if it is to this node, also in its status. This method takes no snapshot.
   *
   * @param spared the nomination's victims that stay after all
   */
  void withdraw(PodInfo pod, String nodeName, List<PodInfo> spared);
}
