package io.berth.conformance.histories;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import java.util.List;

/** A request for room as the scheduler announced it. The checks derive the rest from the cluster, not from the room service. */
public record Room(RoomRequest request) {
  /** Returns the cause; for a plan, that of its most severe step. */
  public EvictionCause cause() {
    return request.cause();
  }

  /** Returns the pods that are to get the room, each with its node. A stand-in takes the place of a replacement. */
  public List<PodInfo> winners() {
    return request.placements().stream().map(placement -> placement.pod().withNodeName(placement.node())).toList();
  }

  /** Returns the pods that are to leave. */
  public List<PodInfo> victims() {
    return request.victims().stream().map(RoomRequest.Victim::pod).toList();
  }

  /** Returns whether the room is held against pods of any priority, and in its topology domains. */
  boolean holdsAgainstAll() {
    return cause() != EvictionCause.PREEMPTION && cause() != EvictionCause.RESIZE;
  }

  /** Returns whether the winner has its node already, and preempts or reclaims to grow there. */
  boolean isForResize() {
    return request.placements().stream().anyMatch(placement -> placement.pod().resizeDeferred());
  }

  boolean isStandIn(PodInfo winner) {
    return request.placements().stream().anyMatch(placement -> placement.standIn() && placement.pod().uid().equals(winner.uid()));
  }

  boolean evicts(String uid) {
    return request.victims().stream().anyMatch(victim -> victim.pod().uid().equals(uid));
  }

  boolean isFor(String uid) {
    return request.placements().stream().anyMatch(placement -> placement.pod().uid().equals(uid));
  }

  EvictionCause causeOf(PodInfo pod) {
    return request.victims().stream().filter(victim -> victim.pod().uid().equals(pod.uid())).findFirst().orElseThrow().cause();
  }

  @Override
  public String toString() {
    return request.toString();
  }
}
