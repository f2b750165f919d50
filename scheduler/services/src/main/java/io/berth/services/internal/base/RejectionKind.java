package io.berth.services.internal.base;

/** The subject of a built-in plugin's rejections. Decisions read this, and never the words of a status or the name of its plugin. */
public enum RejectionKind {
  /** The node is cordoned, or has a taint. */
  CLOSED_NODE,
  /** The pod's node selector or affinity does not match. */
  NODE_SELECTION,
  /** The node has too little of a resource. */
  RESOURCES,
  PORTS,
  DEVICES,
  VOLUMES,
  SPREAD,
  POD_AFFINITY,
  /** The pod's tenant queue: its bounds, its node pool, or its fractions of GPUs. */
  QUEUE,
  /** The pod waits for the sake of other pods: for held room, for its gang, or for its victims. */
  PRECEDENCE,
  /** A placement plan keeps the pod waiting. */
  PLAN,
  /** The rejection of a user's plugin, which may depend on anything. */
  UNKNOWN;

  /** Returns whether such a rejection depends only on the node and its own pods, so that no change on another node lifts it. */
  public boolean isAboutOneNode() {
    return this == CLOSED_NODE || this == NODE_SELECTION || this == RESOURCES || this == PORTS;
  }

  /** Returns whether the placement of another pod can lift such a rejection. */
  public boolean isLiftedByOtherPods() {
    return this == SPREAD || this == POD_AFFINITY;
  }
}
