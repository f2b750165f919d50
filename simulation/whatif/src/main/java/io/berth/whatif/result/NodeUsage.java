package io.berth.whatif.result;

import io.berth.framework.resource.Resources;

/** The resources of a node and the part that its pods request. */
public interface NodeUsage {
  /** Returns the node's name. */
  String node();

  /** Returns the resources that the node offers to pods. */
  Resources allocatable();

  /**
   * Returns the sum of what the node's pods request, counted as the scheduler does: with init containers, sidecars and overhead. Resources
   * that pods get through a ResourceClaim are not included.
   */
  Resources requested();

  /** Returns the number of its pods. */
  long pods();
}
