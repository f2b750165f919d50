package io.berth.services.internal.room;

import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.waiting.Refusal;
import io.berth.services.internal.waiting.Remedy;
import io.berth.services.internal.waiting.WaitMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wait of a request's winners after its evictions. It has three steps:
 *
 * <ol>
 *   <li>The victims terminate. One that overruns its grace period by 30 s <em>hangs</em>, and is no longer waited for.
 *   <li>Their resources are released. This has no time limit, since other victims would need the same controller (KEP-5690, "Claims that are
 *       never deallocated"). Every 30 s, a trial checks that the release would still let the winners start.
 *   <li>The room is free. The service gives it up if the winners have not taken it after 30 s, except for a single preemptor.
 * </ol>
 *
 * <p>For example, a gang evicts two pods while the claim controller is down. It keeps its nodes for hours, and a warning names the claims.
 * If one of the nodes is deleted meanwhile, the gang may search again. In each step, the wait pauses for {@link AwayNodes}.
 */
final class WinnerWait {
  private static final Logger LOG = LoggerFactory.getLogger(RoomService.class);
  private static final Duration PATIENCE = OpenReservation.PATIENCE;

  private final RoomTracker room;
  private final OpenReservation reservation;
  private final Handle handle;
  private final Alarm alarm;
  private @Nullable Instant nextCheck;
  private @Nullable Instant freeAt;
  private boolean warned;

  WinnerWait(RoomTracker room, OpenReservation reservation, Handle handle, Alarm alarm) {
    this.room = room;
    this.reservation = reservation;
    this.handle = handle;
    this.alarm = alarm;
  }

  void review(Instant now) {
    alarm.cancel();
    if (awaitsNode(now)) {
      return;
    }
    // In this order, a victim that begins to hang between the two steps is seen by both, instead of by neither.
    Optional<Instant> overdue = reservation.present().map(room::hangsAt).min(Comparator.naturalOrder());
    if (reservation.futility.reportHangingVictim() && reservation.managedBy == ManagedBy.POD) {
      handle.activator().activate(reservation.waitingWinners());
    }
    if (overdue.isPresent()) {
      alarm.ringBy(overdue.get());
    } else if (reservation.expires() && neighbourHasVictims()) {
      freeAt = null;
      alarm.ringBy(reservation.needsRoom() ? now.plus(PATIENCE) : Instant.MAX);
    } else if (!reservation.hasFailedBinding() && !reservation.awaited().isEmpty()) {
      freeAt = null;
      awaitRelease(now);
    } else if (reservation.expires()) {
      awaitBinding(now);
    }
  }

  /** While a node is away, no other time limit runs. */
  private boolean awaitsNode(Instant now) {
    if (reservation.awayNodes.judge(now)) {
      freeAt = null;
      handle.activator().activate(reservation.waitingWinners());
    }
    AwayNodes.Absence first = reservation.awayNodes.first().orElse(null);
    if (first != null && now.isBefore(first.lostAt())) {
      alarm.ringBy(first.lostAt());
    } else if (first != null) {
      reservation.loseNode(first);
    }
    return first != null;
  }

  /** The winners of other requests on the same nodes are counted there already, so their victims must leave too. */
  private boolean neighbourHasVictims() {
    return reservation.placements().stream().flatMap(placement -> room.slotsOn(placement.node()).stream()).map(slot -> slot.reservation)
        .distinct().anyMatch(other -> !other.run.isOver() || other.present().findAny().isPresent());
  }

  private void awaitRelease(Instant now) {
    if (!reservation.needsRoom()) {
      return;
    }
    if (nextCheck == null) {
      nextCheck = now.plus(PATIENCE);
    } else if (!now.isBefore(nextCheck)) {
      nextCheck = now.plus(PATIENCE);
      Status verdict = reservation.expires() ? wouldStartAfterRelease() : Status.SUCCESS;
      if (verdict.isRejected()) {
        reservation.abandon("the room is lost: " + verdict.message());
        return;
      }
      reportLateRelease();
    }
    alarm.ringBy(nextCheck);
  }

  Status wouldStartAfterRelease() {
    List<PodInfo> job = reservation.slots().stream().filter(reservation::isWaiting)
        .map(slot -> slot.current.withNodeName(slot.placement.node())).toList();
    Stream<PodInfo> own = reservation.leaving().stream().filter(pod -> LivePods.latest(handle, pod) == null);
    List<PodInfo> gone = Stream.concat(own, room.unreleased().includingOverdue().stream()).toList();
    TrialView view = reservation.isExclusive() ? TrialView.REAL : TrialView.PREEMPTING;
    return StartCheck.wouldStartAfterLeaving(handle, job, view.without(gone), pod -> {});
  }

  private void reportLateRelease() {
    String resources = UnreleasedPods.inWords(reservation.awaited());
    Refusal overdue = WaitMessage.RELEASE_OVERDUE.refusal("release", resources);
    List<PodInfo> winners = reservation.waitingWinners();
    winners.forEach(pod -> room.parts().refusals().record(pod, Remedy.EVICTION, overdue));
    if (!warned) {
      warned = true;
      PodInfo first = winners.get(0);
      LOG.warn("pod {} waits for the release of {}; check the controller that releases them", first.key(), resources);
      handle.eventRecorder().event(first, null,
          EventNote.warning("ReleaseOverdue", "Scheduling", overdue.text().opening(), first.schedulerName()));
    }
  }

  private void awaitBinding(Instant now) {
    if (freeAt == null) {
      freeAt = now;
      if (reservation.placements().size() > 1 && !reservation.leaving().isEmpty()) { // a gang would serve its whole backoff beside free room
        handle.activator().activate(reservation.waitingWinners());
      }
    }
    if (!reservation.needsRoom()) {
      return;
    }
    if (now.isBefore(freeAt.plus(PATIENCE))) {
      alarm.ringBy(freeAt.plus(PATIENCE));
      return;
    }
    reservation.waitingWinners().forEach(pod -> reservation.release(pod, "pod " + pod.key() + " did not take its room"));
  }
}
