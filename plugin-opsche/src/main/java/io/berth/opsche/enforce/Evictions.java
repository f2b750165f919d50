package io.berth.opsche.enforce;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The eviction phase of one plan. Victims are evicted one after the other, so that no request follows a refusal. The phase is over when
 * all victims are gone and their claims are released.
 */
final class Evictions {
  private static final long DEFAULT_GRACE_SECONDS = 30;
  private static final Duration MARGIN = Duration.ofSeconds(5);

  private final Handle handle;
  private final OpscheArgs args;
  private final Plan plan;
  private final RunControl run;
  private final Deque<Step> toEvict;
  private final List<PodInfo> leaving;
  private final Supplier<List<String>> allocatedClaims;
  private final long start;
  private Duration limit;

  Evictions(Handle handle, OpscheArgs args, Plan plan, VictimClaims claims, RunControl run) {
    this.handle = handle;
    this.args = args;
    this.plan = plan;
    this.run = run;
    this.toEvict = new ArrayDeque<>(plan.victims());
    this.leaving = toEvict.stream().map(step -> step.pod().info()).collect(Collectors.toCollection(ArrayList::new));
    this.allocatedClaims = claims.follow(leaving);
    this.start = handle.timers().nanoTime();
    this.limit = args.evictionTimeout();
    leaving.forEach(this::allowTimeFor);
  }

  /** Starts the phase. It either calls {@code finished} or ends the run. */
  void start(Runnable finished) {
    run.execute(this::evictNext);
    poll(finished);
  }

  private Duration elapsed() {
    return Duration.ofNanos(handle.timers().nanoTime() - start);
  }

  /** Without a configured time-out, a victim has its grace period and a margin, counted from its own eviction. */
  private void allowTimeFor(PodInfo victim) {
    long grace = Objects.requireNonNullElse(victim.pod().getSpec().getTerminationGracePeriodSeconds(), DEFAULT_GRACE_SECONDS);
    Duration needed = elapsed().plus(MARGIN).plusSeconds(Math.min(Math.max(0, grace), Integer.MAX_VALUE));
    if (args.evictionTimeout().isZero() && needed.compareTo(limit) > 0) {
      limit = needed;
    }
  }

  private void poll(Runnable finished) {
    leaving.removeIf(victim -> LivePods.latest(handle, victim) == null);
    List<String> awaited = leaving.isEmpty() ? allocatedClaims.get() : leaving.stream().map(victim -> "pod " + victim.key()).toList();
    Duration left = limit.minus(elapsed());
    if (awaited.isEmpty()) {
      toEvict.clear();
      finished.run();
    } else if (left.isNegative() || left.isZero()) {
      run.end(PlanState.TIMED_OUT, "the evictions took too long; still waiting for " + RunReporter.some(awaited));
    } else {
      run.after(Collections.min(List.of(args.evictionPollInterval(), left)), () -> poll(finished));
    }
  }

  private void evictNext() {
    toEvict.removeIf(this::isLeaving);
    Step step = toEvict.peek();
    if (step != null && stillServesThePlan()) {
      handle.writes().evict(ObjectRef.of(ResourceKind.PODS, step.pod().info().pod()), null)
          .exceptionally(failure -> new EvictionOutcome.Failed(failure.toString(), failure))
          .thenAccept(outcome -> run.execute(() -> answered(step, outcome)));
    }
  }

  private boolean isLeaving(Step step) {
    return !LivePods.isRunning(handle, step.pod().info());
  }

  /** Ends the run if a placement or a destination is lost, since further evictions might then serve nothing. */
  private boolean stillServesThePlan() {
    Snapshot cluster = handle.planning().currentSnapshot();
    for (Step step : plan.arrivals()) {
      if (step.isPlacement() && !LivePods.isPending(handle, step.pod().info())) {
        run.end(PlanState.CANCELLED, "pod " + step.pod() + " is no longer pending");
        return false;
      }
      NodeInfo node = cluster.node(step.to());
      if (node == null || node.unschedulable()) {
        run.end(PlanState.FAILED, "node " + step.to() + (node == null ? " was deleted" : " was cordoned"));
        return false;
      }
    }
    return true;
  }

  private void answered(Step step, EvictionOutcome outcome) {
    if (outcome instanceof EvictionOutcome.Throttled throttled) {
      run.after(Collections.max(List.of(throttled.retryAfter(), args.evictionPollInterval())), this::evictNext);
    } else if (outcome instanceof EvictionOutcome.BlockedByBudget blocked) {
      String budget = step.pod().budget() == null ? "a disruption budget" : "disruption budget " + step.pod().budget();
      run.end(PlanState.FAILED, budget + " refused the eviction of pod " + step.pod() + ": " + blocked.message());
    } else if (outcome instanceof EvictionOutcome.Failed failed && !isLeaving(step)) {
      run.end(PlanState.FAILED, "pod " + step.pod() + " could not be evicted: " + failed.message());
    } else {
      if (outcome instanceof EvictionOutcome.Evicted) {
        PodInfo victim = step.pod().info();
        String note = "Evicted to make room for pending pods: " + step;
        handle.eventRecorder().event(victim, null, EventNote.normal("EvictedByPlan", "Evicting", note, victim.schedulerName()));
      }
      allowTimeFor(step.pod().info());
      toEvict.remove(step);
      evictNext();
    }
  }
}
