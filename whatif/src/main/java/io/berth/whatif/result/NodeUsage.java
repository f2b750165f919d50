package io.berth.whatif.result;

import io.berth.framework.resource.Resources;

/** The resources of a node and the part that its pods request. */
public interface NodeUsage {
  /** Returns the node's name. */
  String node();

  /** Returns the resources that the node offers to pods. */
  Resources allocatable();

  /** Returns the sum of the effective requests of its pods, without what claims give them. */
  Resources requested();

  /** Returns the number of its pods. */
  long pods();
}
