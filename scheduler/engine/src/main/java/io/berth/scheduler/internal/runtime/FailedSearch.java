package io.berth.scheduler.internal.runtime;

import io.berth.framework.CycleState;
import io.berth.framework.NodeToStatus;

/** The input of PostFilter plugins: a search that found no node. */
public interface FailedSearch {
  /**
   * Repeats the search if its results may be out of date, and returns whether the pod still fits no node.
   *
   * @param waited whether the last plugin answered in a later task, so that any object may have changed
   */
  boolean stillFails(boolean waited);

  /** Returns the state after the latest search. */
  CycleState state();

  /** Returns each node's rejection in the latest search. */
  NodeToStatus statuses();

  /** Called before each PostFilter plugin. */
  default void calling(String plugin) {}
}
