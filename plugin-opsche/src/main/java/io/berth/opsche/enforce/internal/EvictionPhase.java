package io.berth.opsche.enforce.internal;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.Hold;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Step;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.room.LeavingPods;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.room.UnreleasedPods;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Watches over the evictions of one plan, which the room service carries out. The phase is over when the plan's room is free. */
final class EvictionPhase implements RoomListener {
  private final Handle handle;
  private final RoomControl room;
  private final UnreleasedPods unreleased;
  private final OpscheArgs args;
  private final Slots slots;
  private final boolean isAmendable;
  private final Set<String> evicted = new HashSet<>();
  private final RunControl run;
  private final long start;
  private Duration limit;
  private long boundElsewhere;

  /** Takes whether the plan spares the victims that no pod needs any more, and ends as soon as its pods are bound. */
  EvictionPhase(Handle handle, RoomControl room, UnreleasedPods unreleased, OpscheArgs args, Slots slots, boolean isAmendable,
      RunControl run) {
    this.handle = handle;
    this.room = room;
    this.unreleased = unreleased;
    this.args = args;
    this.slots = slots;
    this.isAmendable = isAmendable;
    this.run = run;
    this.start = handle.timers().nanoTime();
    this.limit = args.evictionTimeout();
    slots.remainingVictims().forEach(this::allowTimeFor);
  }

  private Duration elapsed() {
    return Duration.ofNanos(handle.timers().nanoTime() - start);
  }

  /** Without a configured time-out, a victim has its grace period and a margin, counted from its own eviction. */
  private void allowTimeFor(PodInfo victim) {
    Duration needed = elapsed().plus(LeavingPods.OVERRUN).plusSeconds(LeavingPods.graceSecondsOrDefault(victim));
    if (args.evictionTimeout().isZero() && needed.compareTo(limit) > 0) {
      limit = needed;
    }
  }

  /** Either calls {@code finished} or ends the run. Until then, it calls {@code meanwhile} after each pause, which may end it too. */
  void poll(Reservation reservation, Runnable meanwhile, Runnable finished) {
    List<String> awaited = reservation.awaited();
    Duration left = limit.minus(elapsed());
    boolean isOverdue = left.isNegative() || left.isZero();
    if (awaited.isEmpty() || needsNothingMore(reservation, isOverdue)) {
      finished.run();
    } else if (isOverdue) {
      room.keepWaiting(reservation,
          () -> run.end(PlanState.TIMED_OUT, "the evictions took too long; still waiting for " + RunReporter.some(awaited)));
    } else {
      run.after(Collections.min(List.of(args.evictionPollInterval(), left)), () -> {
        if (!reservation.awaited().isEmpty()) {
          meanwhile.run();
        }
        if (reservation.state() != Reservation.State.ABANDONED) {
          poll(reservation, meanwhile, finished);
        }
      });
    }
  }

  /**
   * Returns whether the plan can go on without what it awaits. Once its victims are gone, that is only the release of their resources,
   * which its pods may not need. Pods that are held until this phase ends cannot show that by a binding, so a trial precedes the time-out.
   */
  private boolean needsNothingMore(Reservation reservation, boolean isOverdue) {
    boolean areVictimsGone = room.hasOnlyDepartedVictims(reservation);
    if (reservation.state() == Reservation.State.BOUND) {
      return isAmendable || areVictimsGone;
    }
    return isOverdue && areVictimsGone && new RemainingSteps(handle, unreleased, slots).fitBeforeReleases();
  }

  /** Ends the run if a placement or a destination is lost, since further evictions might then serve nothing. */
  @Override
  public void evicting(Reservation reservation, RoomRequest.Victim victim) {
    if (!handle.planning().isRunning()) {
      run.end(PlanState.CANCELLED, "the scheduler has stopped");
      return;
    }
    Snapshot cluster = handle.planning().currentSnapshot();
    spareNeedlessVictims();
    for (Step step : slots.amendedPlan().arrivals()) {
      NodeInfo node = cluster.node(step.to());
      if (step.isPlacement() && args.hold() == Hold.PLAN_NODES && LivePods.isBound(handle, step.pod().info())) {
        continue;
      }
      if (step.isPlacement() && !LivePods.isPending(handle, step.pod().info())) {
        run.end(PlanState.CANCELLED, "pod " + step.pod() + " is no longer pending");
      } else if (node == null || node.unschedulable()) {
        run.end(PlanState.FAILED, "node " + step.to() + (node == null ? " was deleted" : " was cordoned"));
      }
    }
  }

  private void spareNeedlessVictims() {
    long before = boundElsewhere;
    boundElsewhere = slots.boundElsewhere();
    if (isAmendable && boundElsewhere != before) {
      new RemainingSteps(handle, unreleased, slots).needlessAmong(slots.victimsThatCanStay(evicted)).forEach(slots::spare);
    }
  }

  @Override
  public void evicted(Reservation reservation, RoomRequest.Victim victim) {
    evicted.add(victim.pod().uid());
    allowTimeFor(victim.pod());
  }

  @Override
  public void ended(Reservation reservation) {
    if (reservation.state() == Reservation.State.ABANDONED) {
      run.end(PlanState.FAILED, reservation.reason());
    }
  }
}
