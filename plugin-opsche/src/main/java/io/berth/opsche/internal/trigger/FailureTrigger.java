package io.berth.opsche.internal.trigger;

import io.berth.framework.Cancellation;
import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.enforce.internal.Enforcer;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.ports.EngineView;
import io.berth.services.internal.ports.WakeUpRule;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts a run in PostFilter. A pod that fails while no run can start is retried as soon as one can.
 *
 * <p>In a long queue, a pod that fits no freed node is {@linkplain WakeUpRule spared} its cycle, although a plan could gather that room
 * on one node. For example, one GPU comes free on each of two nodes, and only jobs of two GPUs wait. One run a second stands in for all such
 * cycles.
 */
final class FailureTrigger implements Trigger {
  private static final long BURST_NANOS = Duration.ofMillis(250).toNanos();
  private static final Duration AFTER_SPARED_CYCLE = Duration.ofSeconds(1);
  private static final PostFilterResult SEARCHING =
      new PostFilterResult(Status.of(Code.SUCCESS, "plan: a placement plan is being computed."), NominatingInfo.NOOP);

  private final Handle handle;
  private final Launcher launcher;
  private final Enforcer enforcer;
  private final PlanRefusals refusals;
  private final Map<String, PodInfo> postponed = new LinkedHashMap<>();
  /** The UIDs of the pods that are retried when they are old enough for a plan. */
  private final Set<String> young = new HashSet<>();
  private @Nullable Burst burst;
  private boolean owesRun;
  private String refusedMember = "";

  /** The pending pods of a solved state. They fail one after the other, and share one snapshot. */
  private record Burst(long version, long start, Set<String> uids) {}

  FailureTrigger(Handle handle, EngineView engine, Launcher launcher, Enforcer enforcer) {
    this.handle = handle;
    this.launcher = launcher;
    this.enforcer = enforcer;
    this.refusals = launcher.refusals;
    engine.onSparedCycle(this::runSoon);
  }

  @Override
  public CompletionStage<PostFilterResult> podFailed(PodInfo pod, Cancellation cancellation) {
    retryAfterFirstWait(pod); // first, or a wait that ends during the following steps would get no alarm
    if (launcher.mustWait(pod)) {
      refusals.explainFirstWait(pod, launcher);
      return Trigger.super.podFailed(pod, cancellation);
    }
    if (!launcher.isReady()) {
      postponed.put(pod.uid(), pod);
      boolean backsOff = enforcer.state() == PlanState.IDLE && !launcher.remainingBackoff().isZero();
      String cause = backsOff ? "backing off after a failed run." : "a placement plan is in progress.";
      refusals.postponed(pod, cause);
      return CompletableFuture.completedStage(PostFilterResult.unschedulable());
    }
    if (continuesBurst(pod)) {
      return CompletableFuture.completedStage(noPlan(pod));
    }
    PlanSnapshot snapshot = launcher.snapshot();
    Set<String> pending = Stream.concat(snapshot.pending().stream(), snapshot.gangs().stream().flatMap(List::stream))
        .map(SnapshotPod::uid).collect(Collectors.toCollection(HashSet::new));
    if (!pending.remove(pod.uid())) {
      return Trigger.super.podFailed(pod, cancellation);
    }
    if (!launcher.isUnsolved(snapshot)) {
      burst = new Burst(handle.snapshot().version(), handle.timers().nanoTime(), pending);
      return CompletableFuture.completedStage(noPlan(pod));
    }
    return launch(snapshot, pod, cancellation);
  }

  /** No event shows that a pod is old enough for a plan. A gang waits for its youngest member. */
  private void retryAfterFirstWait(PodInfo pod) {
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), pod);
    Optional<Instant> end = (gang == null ? List.of(pod) : gang.pending()).stream()
        .flatMap(member -> launcher.endOfFirstWait(member).stream()).max(Comparator.naturalOrder());
    if (end.isPresent() && young.add(pod.uid())) {
      new Alarm(handle, () -> {
        young.remove(pod.uid());
        handle.activate(pod);
      }).ringBy(end.get());
    }
  }

  /** A group cycle cannot wait. Later plugins get their turn in a further cycle, which follows a run without a plan for the gang. */
  @Override
  public PostFilterResult gangFailed(PodInfo member) {
    if (member.uid().equals(refusedMember)) {
      refusedMember = "";
      return noPlan(member);
    }
    CompletionStage<PostFilterResult> answer = podFailed(member, Cancellation.NEVER);
    if (answer.toCompletableFuture().isDone()) {
      return answer.toCompletableFuture().join();
    }
    answer.thenAccept(result -> {
      if (!result.status().isSuccess() && postponed.putIfAbsent(member.uid(), member) == null) {
        refusedMember = member.uid();
      }
    });
    refusals.searching(member);
    return SEARCHING;
  }

  private PostFilterResult noPlan(PodInfo pod) {
    refusals.noPlan(pod);
    return PostFilterResult.unschedulable();
  }

  private boolean continuesBurst(PodInfo pod) {
    return burst != null
        && burst.version() == handle.snapshot().version()
        && handle.timers().nanoTime() - burst.start() < BURST_NANOS
        && burst.uids().remove(pod.uid());
  }

  private CompletionStage<PostFilterResult> launch(PlanSnapshot snapshot, PodInfo pod, Cancellation cancellation) {
    CompletableFuture<PostFilterResult> result = new CompletableFuture<>();
    launcher.launch(snapshot, event -> {
      if (!result.isDone() && (event.state().isActive() || event.state().isEnd())) {
        result.complete(resultFor(pod, event));
      }
      if (event.state().isEnd()) {
        ended(pod, event.state());
      }
    });
    // The engine cancels on the scheduler's thread. At shutdown no later task would run, and the solver would be left behind.
    cancellation.onCancel(() -> {
      if (!result.isDone()) {
        enforcer.cancelSolving(String.valueOf(cancellation.reason()));
      }
    });
    return result;
  }

  /** The enforcer nominates planned pods itself, so a success leaves the nomination as it is. */
  private PostFilterResult resultFor(PodInfo pod, PlanEvent event) {
    if (event.state().isEnd() && event.state() != PlanState.NO_PLAN) {
      refusals.failed(pod, event.state() + ": " + event.reason());
      return PostFilterResult.unschedulable();
    }
    Step own = event.plan().placements().stream().filter(step -> step.pod().uid().equals(pod.uid())).findFirst().orElse(null);
    if (own == null) {
      return noPlan(pod);
    }
    refusals.planned(pod);
    String message = "plan: making room on node " + own.to() + "; the pod starts when the pods in its way have left, and needs no action";
    return new PostFilterResult(Status.of(Code.SUCCESS, message), NominatingInfo.NOOP);
  }

  private void ended(PodInfo pod, PlanState outcome) {
    if (outcome != PlanState.NO_PLAN) {
      postponed.put(pod.uid(), pod);
    }
    retryPostponedLater();
  }

  @Override
  public void submittedRunEnded() {
    retryPostponedLater();
  }

  private void retryPostponedLater() {
    if (!postponed.isEmpty()) {
      handle.timers().schedule(launcher.remainingBackoff(), () -> handle.schedulingExecutor().execute(this::retryPostponed));
    }
  }

  private void retryPostponed() {
    if (launcher.isReady()) {
      List<PodInfo> pods = List.copyOf(postponed.values());
      postponed.clear();
      handle.activator().activate(pods);
    }
  }

  private void runSoon() {
    if (!owesRun) {
      owesRun = true;
      Duration delay = Collections.max(List.of(AFTER_SPARED_CYCLE, launcher.remainingBackoff()));
      handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(this::runForSparedCycles));
    }
  }

  private void runForSparedCycles() {
    owesRun = false;
    if (!handle.planning().isRunning()) {
      return;
    }
    if (!launcher.isReady()) {
      runSoon();
      return;
    }
    launcher.launchIfUnsolved(event -> {
      if (event.state().isEnd()) {
        retryPostponedLater();
      }
      if (event.state().isEnd() && event.state() != PlanState.NO_PLAN) {
        runSoon();
      }
    });
  }

  @Override
  public boolean isDue() {
    return ((owesRun || !young.isEmpty() || !postponed.isEmpty()) && launcher.hasWork()) || launcher.retriesSoon();
  }
}
