package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.NodeToStatus;

/** The input of PostFilter plugins: a search that found no node. */
public interface FailedSearch {
  /** Repeats the search if a plugin has updated the snapshot, and returns whether the pod still fits no node. */
  boolean stillFails();

  /** Returns the state after the latest search. */
  CycleState state();

  /** Returns each node's rejection in the latest search. */
  NodeToStatus statuses();
}
