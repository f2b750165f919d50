package io.berth.resize.plugins;

import io.berth.framework.model.PodInfo;
import java.util.List;

/** The decision to give a pending pod the room of pods in other queues. Immutable. */
public final class Reclaim {
  private final PodInfo pod;
  private final String queue;
  private final String node;
  private final List<Victim> victims;

  Reclaim(PodInfo pod, String queue, String node, List<Victim> victims) {
    this.pod = pod;
    this.queue = queue;
    this.node = node;
    this.victims = List.copyOf(victims);
  }

  /** Returns the pod that gets the room. */
  public PodInfo pod() {
    return pod;
  }

  /** Returns the name of that pod's queue. */
  public String queue() {
    return queue;
  }

  /** Returns the node on which the room is reserved. */
  public String node() {
    return node;
  }

  /** Returns the victims in the order in which they were checked. Empty if pods that are leaving anyway release enough. */
  public List<Victim> victims() {
    return victims;
  }

  @Override
  public String toString() {
    return "pod " + pod.key() + " of queue " + queue + " reclaims room on node " + node
        + (victims.isEmpty() ? " from pods that are leaving" : "");
  }

  /** A pod that is evicted. Immutable. */
  public static final class Victim {
    private final PodInfo pod;
    private final String queue;
    private final String ground;
    private final boolean wholeGroup;

    Victim(PodInfo pod, String queue, String ground, boolean wholeGroup) {
      this.pod = pod;
      this.queue = queue;
      this.ground = ground;
      this.wholeGroup = wholeGroup;
    }

    /** Returns the pod. */
    public PodInfo pod() {
      return pod;
    }

    /** Returns the name of its queue. */
    public String queue() {
      return queue;
    }

    /** Returns the rule that allows the eviction, in words. */
    public String reason() {
      return ground + (wholeGroup ? "; the whole PodGroup is evicted, because it would fall below minMember" : "");
    }

    boolean wholeGroup() {
      return wholeGroup;
    }
  }
}
