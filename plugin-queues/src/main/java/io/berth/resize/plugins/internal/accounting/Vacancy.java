package io.berth.resize.plugins.internal.accounting;

import io.berth.framework.disruption.internal.PodControllers.Replica;
import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueUsage;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The place of a replica that is terminating or has just gone. It keeps the pod's charge, since its claims and PodGroup may not last. */
public final class Vacancy {
  public final Replica replica;
  public final Membership membership;
  public final int priority;
  public final QueueAmounts charge;
  /** The old pod, with the node of the place. */
  public PodInfo pod;
  public List<AllocationResult> devices;
  /** When the replacement is due: at the end of the grace period, or as soon as all old pods of the service have gone. */
  public Instant due;
  /** When the controller could create the replacement. While it cannot, this is the latest time for which the place waits. */
  public Instant creatable;
  /** The replacement, with the node that it has or has won. Set it with {@link Vacancies#setHeir}. */
  public @Nullable PodInfo heir;
  /** The pending replacement that waits for the old pod to make room, and needs no other remedy. */
  public @Nullable PodInfo claimant;
  public State state = State.NEEDLESS;
  /** Set if the replacement cannot use the node. It still needs the quota, to start elsewhere. */
  public boolean isNodeGivenUp;
  /** The UIDs of the earlier pods of this replica that still had vacancies when this one began. */
  List<String> predecessors = List.of();

  /** Whether the place is held. */
  public enum State {
    /** It is held for a replacement that does not exist yet. */
    AWAITS_CREATION,
    /** It is held for a pending pod. */
    AWAITS_START,
    /** The service wants fewer replicas, but larger ones, which need this room too. */
    AWAITS_LARGER,
    /** It has an heir, or the service does not want the replica. Both can change. */
    NEEDLESS,
    /** It is above the quota, or the new pod is in another queue. */
    GIVEN_UP
  }

  public Vacancy(Replica replica, PodInfo pod, Membership membership, int priority, QueueAmounts charge, List<AllocationResult> devices,
      Instant due) {
    this.replica = replica;
    this.pod = pod;
    this.membership = membership;
    this.priority = priority;
    this.charge = charge;
    this.devices = devices;
    this.due = due;
    this.creatable = due;
  }

  public boolean isHeld() {
    return state == State.AWAITS_CREATION || state == State.AWAITS_START || state == State.AWAITS_LARGER;
  }

  public boolean holdsNode() {
    return isHeld() && !isNodeGivenUp;
  }

  public boolean hasHeir(PodInfo candidate) {
    return heir != null && heir.uid().equals(candidate.uid());
  }

  /** Exchanges the nodes and devices of two places. */
  public void swapWith(Vacancy other) {
    String node = pod.nodeName();
    List<AllocationResult> own = devices;
    pod = pod.withNodeName(other.pod.nodeName());
    devices = other.devices;
    other.pod = other.pod.withNodeName(node);
    other.devices = own;
  }

  QueueUsage usage() {
    return QueueUsage.placed(charge, membership.preemptible());
  }
}
