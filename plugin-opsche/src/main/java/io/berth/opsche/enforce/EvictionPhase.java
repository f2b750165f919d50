package io.berth.opsche.enforce;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.internal.LeavingPods;
import io.berth.framework.disruption.internal.RoomTracker;
import io.berth.framework.disruption.internal.Takeover;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Watches over the evictions of one plan, which the room service carries out. The phase is over when the plan's room is free. */
final class EvictionPhase implements RoomListener {
  private static final long DEFAULT_GRACE_SECONDS = 30;

  private final Handle handle;
  private final OpscheArgs args;
  private final Plan plan;
  private final RunControl run;
  private final long start;
  private Duration limit;

  EvictionPhase(Handle handle, OpscheArgs args, Plan plan, RunControl run) {
    this.handle = handle;
    this.args = args;
    this.plan = plan;
    this.run = run;
    this.start = handle.timers().nanoTime();
    this.limit = args.evictionTimeout();
    plan.victims().forEach(step -> allowTimeFor(step.pod().info()));
  }

  private Duration elapsed() {
    return Duration.ofNanos(handle.timers().nanoTime() - start);
  }

  /** Without a configured time-out, a victim has its grace period and a margin, counted from its own eviction. */
  private void allowTimeFor(PodInfo victim) {
    long grace = requireNonNullElse(victim.pod().getSpec().getTerminationGracePeriodSeconds(), DEFAULT_GRACE_SECONDS);
    Duration needed = elapsed().plus(LeavingPods.OVERRUN).plusSeconds(Math.min(Math.max(0, grace), Integer.MAX_VALUE));
    if (args.evictionTimeout().isZero() && needed.compareTo(limit) > 0) {
      limit = needed;
    }
  }

  /** Either calls {@code finished} or ends the run. */
  void poll(Reservation reservation, Runnable finished) {
    List<String> awaited = reservation.awaited();
    Duration left = limit.minus(elapsed());
    if (awaited.isEmpty()) {
      finished.run();
    } else if (left.isNegative() || left.isZero()) {
      new Takeover(RoomTracker.of(handle)).keepWaiting(reservation,
          () -> run.end(PlanState.TIMED_OUT, "the evictions took too long; still waiting for " + RunReporter.some(awaited)));
    } else {
      run.after(Collections.min(List.of(args.evictionPollInterval(), left)), () -> poll(reservation, finished));
    }
  }

  /** Ends the run if a placement or a destination is lost, since further evictions might then serve nothing. */
  @Override
  public void evicting(Reservation reservation, RoomRequest.Victim victim) {
    if (!handle.planning().isRunning()) {
      run.end(PlanState.CANCELLED, "the scheduler has stopped");
      return;
    }
    Snapshot cluster = handle.planning().currentSnapshot();
    for (Step step : plan.arrivals()) {
      NodeInfo node = cluster.node(step.to());
      if (step.isPlacement() && !LivePods.isPending(handle, step.pod().info())) {
        run.end(PlanState.CANCELLED, "pod " + step.pod() + " is no longer pending");
      } else if (node == null || node.unschedulable()) {
        run.end(PlanState.FAILED, "node " + step.to() + (node == null ? " was deleted" : " was cordoned"));
      }
    }
  }

  @Override
  public void evicted(Reservation reservation, RoomRequest.Victim victim) {
    allowTimeFor(victim.pod());
  }

  @Override
  public void ended(Reservation reservation) {
    if (reservation.state() == Reservation.State.ABANDONED) {
      run.end(PlanState.FAILED, reservation.reason());
    }
  }
}
