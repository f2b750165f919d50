package io.berth.dynamicresources.allocator;

/** Counts the work of pruning against the time limit of its search. */
@FunctionalInterface
interface Effort {

  /**
   * Counts as much work as this many looks at a device.
   *
   * @throws SearchAborted if the search is cancelled
   */
  void spend(int looks) throws SearchAborted;
}
