package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.OpenReservation.Slot;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides whether the evictions of one reservation were in vain, and tells the {@link WinnerBrake}. */
final class FutileEvictionCheck {
  /** The preemption of the default profile, and the service itself, which resumes it after a restart. */
  private static final Set<String> PLUGINS_OF_UPSTREAMS_PREEMPTORS = Set.of("DefaultPreemption", Takeover.NAME);

  private final RoomTracker room;
  private final OpenReservation reservation;
  private final RoomRequest request;
  private final Handle handle;
  /** The UIDs of the pods that were on the winners' nodes at the beginning. */
  private final Set<String> neighbours = new HashSet<>();
  private boolean reportedInVain;
  private boolean isExcused;

  FutileEvictionCheck(RoomTracker room, OpenReservation reservation, Handle handle) {
    this.room = room;
    this.reservation = reservation;
    this.request = reservation.request();
    this.handle = handle;
  }

  /** Tells the brake, once, that the evictions do not help the waiting winners, although other victims might. */
  void reportInVain(String cause) {
    if (reservation.hasEvicted() && !reportedInVain) {
      reservation.waitingWinners().forEach(winner -> room.winnerBrake.inVain(winner, reservation.since(), cause, false));
    }
    reportedInVain = true;
  }

  /** Keeps the end of the request from counting for the brake. */
  void excuse() {
    isExcused = true;
  }

  boolean isExcused() {
    return isExcused;
  }

  /**
   * Tells the brake that the request ends unbound, whatever the reason. Only a higher priority, a lost node or the end of the winner
   * excuses that. A plan has its own pauses, and a pod that preempts exactly as in kube-scheduler has none.
   */
  void reportUnlessExcused(String cause) {
    if (reservation.hasEvicted() && !reportedInVain && !isExcused && hasBrake() && !handle.planning().isClosed()) {
      isExcused = reservation.awayNodes.first().isPresent() || reservation.slots().stream().anyMatch(this::isExcusedOnNode);
      if (!isExcused) {
        reportInVain(cause);
      }
    }
  }

  boolean hasBrake() {
    return reservation.managedBy != ManagedBy.PLUGIN && !isUpstreamsPreemptor();
  }

  /** Returns whether a single pod without queues, backfill or plans preempts through upstream's plugin. It gives up and evicts as there. */
  private boolean isUpstreamsPreemptor() {
    return reservation.managedBy == ManagedBy.POD && PLUGINS_OF_UPSTREAMS_PREEMPTORS.contains(request.plugin())
        && !room.avoidsHangingPods(request.placements().get(0).pod());
  }

  void noteNeighbours(Snapshot snapshot) {
    if (hasBrake()) {
      request.placements().stream().map(RoomRequest.Placement::node).distinct().flatMap(node -> Stream.ofNullable(snapshot.node(node)))
          .forEach(node -> node.pods().forEach(pod -> neighbours.add(pod.uid())));
    }
  }

  boolean isNewNeighbour(PodInfo pod) {
    return !neighbours.contains(pod.uid());
  }

  /** Returns whether the node is gone, or a pod that outranks the winner has come to it or has won room there. */
  private boolean isExcusedOnNode(Slot slot) {
    NodeInfo node = handle.snapshot().node(slot.placement.node());
    if (node == null || LivePods.isGoing(handle, slot.pod())) {
      return true;
    }
    VictimRules ranks = room.victimRules(EvictionCause.PREEMPTION, slot.current);
    Stream<PodInfo> laterWinners =
        room.slotsOn(node.name()).stream().filter(other -> other.reservation.number > reservation.number).map(other -> other.current);
    return Stream.concat(node.pods().stream().filter(this::isNewNeighbour), laterWinners).anyMatch(
        pod -> pod.priority() > slot.current.priority() || ranks.rankOf(pod).priority() > ranks.rankOf(slot.current).priority());
  }

  /** Returns whether a victim is found to hang for the first time. */
  boolean reportHangingVictim() {
    Optional<PodInfo> hanging =
        reportedInVain || !room.avoidsHangingPods(request.placements().get(0).pod()) ? Optional.empty()
            : reservation.leaving().stream().filter(reservation::evicts).flatMap(pod -> Stream.ofNullable(LivePods.latest(handle, pod)))
                .filter(room::hangs).findFirst();
    hanging.ifPresent(pod -> reportInVain("a victim hangs in Terminating on node " + pod.nodeName()));
    return hanging.isPresent();
  }

  /** Tells the brake of the winners that leave after failed bindings. The members of a gang share the failure. */
  void reportFailedBindings(Slot leavingSlot) {
    Collection<Slot> job = request.isAllOrNothing() ? reservation.slots() : List.of(leavingSlot);
    Slot worst = Collections.max(job, Comparator.comparingInt(slot -> slot.failedBindings));
    if (reservation.hasEvicted() && worst.failedBindings > 0) {
      boolean certain = worst.failedBindings > 1;
      Stream.concat(Stream.of(worst), job.stream())
          .forEach(slot -> room.winnerBrake.inVain(slot.current, reservation.since(), worst.bindingFailure, certain));
      job.forEach(slot -> slot.failedBindings = 0);
    }
  }
}
