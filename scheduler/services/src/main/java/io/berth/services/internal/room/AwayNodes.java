package io.berth.services.internal.room;

import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.base.RejectionKind;
import io.berth.services.internal.ports.ProfileRule;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.room.WaitAllowance.Cause;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one request that cannot take their winners just now, whichever pods leave. Such a node is <em>away</em>: it is cordoned or
 * not ready, or its devices are missing. It is <em>lost</em> once the winners' {@link WaitAllowance} for it is spent, or at once if it is
 * not {@linkplain #isWorthAWait worth a wait}.
 *
 * <p>For example, a GPU driver restarts while the victim is stopping, and publishes no devices for eight seconds. The winner keeps its
 * room, and no second victim is chosen.
 */
public final class AwayNodes {
  /** A member is tried without its siblings, so an affinity to one of them says nothing about the node. */
  private static final Set<RejectionKind> NOT_ABOUT_THE_NODE =
      Set.of(RejectionKind.QUEUE, RejectionKind.PRECEDENCE, RejectionKind.PLAN, RejectionKind.POD_AFFINITY);
  private static final TrialView ONLY_NODES =
      TrialView.REAL.assuming(Assumption.NO_BOUNDS, Assumption.NO_PAUSES, Assumption.NO_PLANS, Assumption.ONLY_A_CHECK);

  private final RoomTracker room;
  private final OpenReservation reservation;
  private final Handle handle;
  private final WaitAllowance allowance;
  private final Set<OpenReservation.Slot> changed = new LinkedHashSet<>();
  private final Map<OpenReservation.Slot, Absence> away = new LinkedHashMap<>();

  /** The absence of a winner's node, with the words of the filter that rejects it. */
  record Absence(OpenReservation.Slot slot, Instant lostAt, String cause) {}

  AwayNodes(RoomTracker room, OpenReservation reservation, Handle handle) {
    this.room = room;
    this.reservation = reservation;
    this.handle = handle;
    this.allowance = room.waitAllowance();
  }

  /** Returns the pod's status on the node that it names, if that were empty. Devices in use, on any node, would make it look unsuitable. */
  public static Status statusOf(Handle handle, PodInfo placed, List<PodInfo> departed) {
    NodeInfo node = handle.planning().currentSnapshot().node(placed.nodeName());
    if (node == null) {
      return Status.unresolvable("the node was deleted");
    }
    List<PodInfo> unreleased =
        RoomTracker.of(handle).unreleased().includingOverdue().stream().filter(pod -> pod.nodeName().equals(node.name())).toList();
    TrialView emptied = ONLY_NODES.without(departed).without(List.copyOf(node.pods()));
    Status status = fitsIn(emptied.assuming(Assumption.EMPTY_CLUSTER).without(unreleased), handle, placed);
    return mayBeTiedElsewhere(handle, placed, status) && suitsAfterReleases(emptied, handle, placed) ? Status.SUCCESS : status;
  }

  /** An allocated claim keeps its devices in an empty cluster, and a named one may be allocated on another node. */
  private static boolean mayBeTiedElsewhere(Handle handle, PodInfo pod, Status status) {
    return isAway(handle, status) && RoomTracker.of(handle).parts().rejectionKinds().kindOf(status) == RejectionKind.DEVICES
        && Stream.ofNullable(pod.pod().getSpec().getResourceClaims()).flatMap(List::stream)
            .anyMatch(claim -> claim.getResourceClaimName() != null);
  }

  /**
   * Returns whether no filter objects to the node or its devices once the leaving pods of all nodes have released their claims. Pods with
   * room reserved on the node are ignored, since the devices of a shared claim are held for only one of them.
   */
  private static boolean suitsAfterReleases(TrialView view, Handle handle, PodInfo placed) {
    RoomTracker room = RoomTracker.of(handle);
    List<PodInfo> winners = room.placementsOn(placed.nodeName()).stream().map(winner -> winner.pod().withNodeName(winner.node())).toList();
    TrialView released = view.without(room.leavingPods()).without(room.unreleased().includingOverdue());
    Status status = fitsIn(released.without(winners), handle, placed);
    return !isAway(handle, status) && room.parts().rejectionKinds().kindOf(status) != RejectionKind.DEVICES;
  }

  private static Status fitsIn(TrialView view, Handle handle, PodInfo placed) {
    return view.trial(handle, trial -> trial.fits(placed.withNodeName(""), placed.nodeName()));
  }

  /** Returns whether a node with this status is away. */
  public static boolean isAway(Handle handle, Status status) {
    return status.code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE
        && !NOT_ABOUT_THE_NODE.contains(RoomTracker.of(handle).parts().rejectionKinds().kindOf(status));
  }

  void nodeChanged(OpenReservation.Slot slot) {
    changed.add(slot);
  }

  /**
   * Judges the nodes that have changed or whose time is up, each by itself. Returns whether one has returned.
   *
   * @param now the caller's reading of the clock. By a later one, a node that is lost at once would seem to have time left
   */
  boolean judge(Instant now) {
    away.values().stream().filter(absence -> !absence.lostAt.isAfter(now) || !isWaiting(absence.slot))
        .forEach(absence -> changed.add(absence.slot));
    boolean hasReturned = false;
    for (OpenReservation.Slot slot : List.copyOf(changed)) {
      Status status = isWaiting(slot)
          ? statusOf(handle, slot.current.withNodeName(slot.placement.node()), reservation.leavingFrom(slot)) : Status.SUCCESS;
      if (isAway(handle, status)) {
        noteAbsence(slot, status, handle.planning().currentSnapshot(), now);
      } else {
        hasReturned |= away.remove(slot) != null;
      }
    }
    changed.clear();
    if (hasReturned) {
      chargeWinners(now);
    }
    return hasReturned;
  }

  private boolean isWaiting(OpenReservation.Slot slot) {
    return slot.equals(room.slotOf(slot.pod())) && !slot.isResize() && reservation.isWaiting(slot);
  }

  /** Returns false if the node was judged after its last change, and is not away. A cycle that rejects it then has another reason. */
  boolean isInDoubt(OpenReservation.Slot slot) {
    return changed.contains(slot) || away.containsKey(slot);
  }

  void noteAbsence(OpenReservation.Slot slot, Status status, Snapshot snapshot, Instant now) {
    Absence known = away.get(slot);
    Instant lostAt = known != null ? known.lostAt
        : Collections.min(List.of(now.plus(allowance.forOneNode()), allowance.deadlineForOutages(slot.pod(), now)));
    boolean isLost = !isWorthAWait(slot, snapshot.node(slot.placement.node()));
    away.put(slot, new Absence(slot, isLost ? now : lostAt, status.message()));
    if (away.size() == 1) { // a further absence ends no sooner, unless it ends the request
      chargeWinners(now);
    }
  }

  /** The winners wait until the first node is lost, and not at all if none is away. */
  private void chargeWinners(Instant now) {
    Instant until = first().map(Absence::lostAt).orElse(now);
    reservation.waitingWinners().forEach(winner -> allowance.waits(winner, Cause.OUTAGE, now, until));
  }

  /**
   * A request that has yet to evict has nothing to save. One that needs no victims of its own would have to evict elsewhere, so it waits
   * under {@link ProfileRule#AWAITS_RETURNING_NODES}.
   */
  private boolean isWorthAWait(OpenReservation.Slot slot, @Nullable NodeInfo node) {
    if (node == null) {
      return false;
    }
    if (!room.rules().has(ProfileRule.AWAITS_RETURNING_NODES, slot.pod())) {
      return reservation.hasEvicted();
    }
    return NodeStates.mayReturn(node.node())
        && (reservation.hasEvicted()
            || reservation.request().victims().stream().allMatch(victim -> LivePods.isGoing(handle, victim.pod())));
  }

  /** Returns the absence that ends first. */
  Optional<Absence> first() {
    return away.values().stream().min(Comparator.comparing(Absence::lostAt));
  }

  boolean contains(OpenReservation.Slot slot) {
    return away.containsKey(slot);
  }

  /** Returns whether nodes are away, and each of them may still return. */
  boolean mayReturn() {
    return first().filter(absence -> absence.lostAt.isAfter(handle.timers().now())).isPresent();
  }
}
