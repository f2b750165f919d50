package io.berth.resize.plugins;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.stream.Stream;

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

  /** Returns a copy that first preempts these pods of the winner's own queue. */
  Reclaim withPreempted(List<PodInfo> pods, String ownQueue) {
    Stream<Victim> preempted = pods.stream()
        .map(victim -> new Victim(victim, ownQueue, "it has a lower priority in queue " + ownQueue, false, EvictionCause.PREEMPTION));
    return new Reclaim(pod, queue, node, Stream.concat(preempted, victims.stream()).toList());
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

  /**
   * Returns the victims in the order in which they were checked. Empty if pods that are leaving anyway release enough. If the job also
   * needs a preemption, the victims in its own queue come first.
   */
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
    private final EvictionCause cause;

    Victim(PodInfo pod, String queue, String ground, boolean wholeGroup, EvictionCause cause) {
      this.pod = pod;
      this.queue = queue;
      this.ground = ground;
      this.wholeGroup = wholeGroup;
      this.cause = cause;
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

    boolean isPreempted() {
      return cause == EvictionCause.PREEMPTION;
    }

    boolean wholeGroup() {
      return wholeGroup;
    }
  }
}
