package io.berth.scheduler.internal.cycle;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Cancellation;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PodWait;
import io.berth.framework.Status;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.scheduler.internal.queue.QueueEvents;
import io.berth.scheduler.internal.queue.Rejection;
import io.berth.scheduler.internal.runtime.BindingCall;
import io.berth.scheduler.internal.runtime.GoDuration;
import io.berth.scheduler.internal.runtime.PreBindOutcome;
import io.berth.scheduler.internal.runtime.PreBindPods;
import io.berth.services.internal.ports.EarlyNomination;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds one pod that was assumed: waits for permission, prepares, binds. Every step runs on the scheduler's own thread; between steps
 * nothing is held but this object.
 *
 * <p>Source: pkg/scheduler/schedule_one.go (bindingCycle, handleBindingCycleError), v1.38.0-rc.0.
 */
final class BindingCycle implements BindingCall.Progress {
  private static final Logger LOG = LoggerFactory.getLogger(BindingCycle.class);
  private static final String CLOSED = "the scheduler is closed";

  private final BindingCycles cycles;
  private final CycleContext context;
  private final Attempt attempt;
  private final PodInfo pod;
  private final @Nullable BindBarrier barrier;
  private final LateNomination lateNomination;
  private PreBindPods.@Nullable Entry preBinding;
  private Runnable abandonPreBind = () -> {};
  private boolean atBarrier;
  private boolean binding;
  private boolean ended;
  private @Nullable CycleFailure lostNode;

  BindingCycle(BindingCycles cycles, Attempt attempt, PodInfo assumed, @Nullable BindBarrier barrier) {
    this.barrier = barrier;
    this.cycles = cycles;
    this.context = cycles.context;
    this.attempt = attempt;
    this.pod = assumed;
    this.lateNomination = new LateNomination(cycles, assumed);
  }

  String uid() {
    return pod.uid();
  }

  String node() {
    return pod.nodeName();
  }

  PodWait asWait() {
    return PodWait.queued(pod, PodWait.Stage.BIND, attempt.queued().queuedAt(), List.of());
  }

  void begin(Map<String, Duration> waits) {
    PreBindOutcome preFlight = attempt.profile().runPreBindPreFlights(attempt.state(), pod, pod.nodeName());
    Status status = preFlight.status();
    if (!status.isSuccess() && !status.isSkip()) {
      fail(CycleFailure.error(status));
      return;
    }
    // Whoever scales the cluster learns early where the pod will be, since binding may take long.
    boolean nominatesNow = !waits.isEmpty() || (status.isSuccess() && nextLeaderNeedsNomination());
    if (nominatesNow) {
      cycles.statuses.nominated(pod, pod.nodeName());
    }
    if (waits.isEmpty()) {
      permitted(preFlight);
      if (status.isSuccess() && !nominatesNow) {
        lateNomination.start();
      }
    } else {
      hold(PodWait.Stage.PERMIT, waits.keySet(), plugin -> "waiting up to " + GoDuration.format(waits.get(plugin)) + " for approval");
      attempt.profile().waitOnPermit(pod, waits, this::pluginDone, decision -> decided(decision, preFlight));
    }
  }

  /** An earlier nomination may name another node, where the next leader would keep room for the pod. */
  private boolean nextLeaderNeedsNomination() {
    return cycles.statuses.isNominated(pod) || EarlyNomination.isRequested(attempt.state(), pod.nodeName());
  }

  private void hold(PodWait.Stage stage, Collection<String> plugins, UnaryOperator<String> reason) {
    context.holds().hold(pod, stage, plugins.stream().collect(Collectors.toMap(plugin -> plugin, reason)));
  }

  @Override
  public void groupStarts(List<String> plugins) {
    hold(PodWait.Stage.PRE_BIND, plugins, plugin -> "its preBind call has not completed");
  }

  @Override
  public void pluginDone(String plugin) {
    context.holds().update(pod.uid(), plugin, null);
  }

  private void decided(Status decision, PreBindOutcome preFlight) {
    if (ended) {
      return; // the scheduler was closed while the decision was on its way
    }
    if (decision.isSuccess()) {
      permitted(preFlight);
    } else {
      fail(CycleFailure.onNode(decision));
    }
  }

  private void permitted(PreBindOutcome preFlight) {
    if (barrier == null) {
      // From here on the pod cannot be unschedulable any more, so that no event of the meantime matters to it.
      context.queue().done(attempt.uid());
    }
    if (cycles.isClosed()) {
      fail(CycleFailure.error(Status.error(CLOSED)));
      return;
    }
    if (!preFlight.status().isSuccess() || (barrier != null && barrier.failure() != null)) {
      prepared();
      return;
    }
    PreBindPods.Entry entry = context.preBindPods().add(pod.uid());
    preBinding = entry;
    Cancellation cancellation = entry.cancellation();
    BindingCall call = new BindingCall(attempt.state(), pod, pod.nodeName(), cancellation, this);
    PreBindDeadline deadline = new PreBindDeadline(context);
    abandonPreBind = attempt.profile().runPreBindPlugins(call, preFlight, status -> preBound(status, deadline));
    deadline.start(entry, abandonPreBind);
  }

  private void preBound(Status status, PreBindDeadline deadline) {
    deadline.stop();
    if (!status.isSuccess()) {
      fail(CycleFailure.error(status));
    } else {
      prepared();
    }
  }

  /** A member of a pod group waits in its PreBind phase, so that a deletion or a preemption can still cancel it. */
  private void prepared() {
    if (barrier == null || barrier.isReleased() || cycles.isClosed()) {
      proceed();
      return;
    }
    PreBindPods.Entry entry = preBinding == null ? context.preBindPods().add(pod.uid()) : preBinding;
    preBinding = entry;
    atBarrier = true;
    barrier.arrived(this);
    if (atBarrier) {
      hold(PodWait.Stage.PRE_BIND, List.of(PodGroupSource.GANG_SCHEDULING), plugin -> "waiting for the other members of its gang");
      entry.cancellation().onCancel(() -> context.thread().execute(() -> {
        if (atBarrier) {
          proceed();
        }
      }));
    }
  }

  boolean isAtBarrier() {
    return atBarrier;
  }

  /** Ends the phase in which the pod can be cancelled, and returns whether it was not. */
  boolean endPreBind() {
    return preBinding == null || preBinding.finish();
  }

  /** Binds the pod, unless it was cancelled. */
  void proceed() {
    atBarrier = false;
    if (barrier != null) {
      context.queue().done(attempt.uid());
    }
    if (endPreBind()) {
      bind();
    } else {
      fail(CycleFailure.error(Status.error(String.valueOf(requireNonNull(preBinding).cancellation().reason()))));
    }
  }

  /** Stops the cycle because its group has failed: at once at the barrier, or else when its plugins have reacted. */
  void abort(CycleFailure failure) {
    if (atBarrier) {
      fail(failure);
    } else if (!context.waitingPods().reject(pod.uid()) && preBinding != null) {
      preBinding.abort(failure.message());
    }
  }

  /** Stops the cycle of a closed scheduler, unless it has reached Bind: at once, or else when its PreBind plugins have reacted. */
  void cancel() {
    if (ended || binding) {
      return;
    }
    if (preBinding == null || atBarrier) {
      fail(CycleFailure.error(Status.error(CLOSED)));
    } else {
      preBinding.abort(CLOSED);
    }
  }

  void abandonPreBind() {
    abandonPreBind.run();
  }

  /** Stops the cycle, unless the binding has been requested or the cycle has ended with its group. */
  void nodeDeleted() {
    if (cycles.waitOf(uid()) != null) {
      lostNode = new CycleFailure(true, "node " + node() + " was deleted before the pod was bound", Rejection.NONE, null);
      abort(lostNode);
    }
  }

  /** A condition of an earlier attempt that is still on its way must not arrive after the binding, which sets it too. */
  private void bind() {
    binding = true;
    lateNomination.stop();
    context.holds().release(pod.uid());
    cycles.statuses.whenWritten(pod, this::bindNow);
  }

  /** Returns whether the pod belongs to a gang whose binding has begun. */
  boolean completesGang() {
    return barrier != null && barrier.hasBindingBegun();
  }

  private void bindNow() {
    if (cycles.isClosed() && !(completesGang() && cycles.leads())) {
      fail(CycleFailure.error(Status.error(CLOSED)));
      return;
    }
    if (lostNode != null) {
      fail(lostNode);
      return;
    }
    String problem = context.health().problem();
    if (problem != null) {
      fail(CycleFailure.error(Status.error("not bound, since the scheduler is not healthy: " + problem)));
      return;
    }
    if (barrier != null) {
      barrier.bindingBegins();
    }
    attempt.profile().runBindPlugins(attempt.state(), pod, pod.nodeName(), this::bound);
  }

  private void bound(Status status) {
    if (!status.isSuccess()) {
      fail(CycleFailure.error(status.isSkip() ? Status.error("every Bind plugin skipped the pod") : status));
      return;
    }
    end();
    cycles.bound(pod.uid());
    context.room().bound(pod);
    cycles.statuses.forget(pod.uid());
    String profile = attempt.profile().name();
    String note = "Successfully assigned " + pod.key() + " to " + pod.nodeName();
    context.cluster().event(pod, null, EventNote.normal("Scheduled", "Binding", note, profile));
    LOG.debug("pod {} is bound to node {}", pod.key(), pod.nodeName());
    measure(profile);
    attempt.profile().runPostBindPlugins(attempt.state(), pod, pod.nodeName());
  }

  private void measure(String profile) {
    context.metrics().schedulingAttempt("scheduled", profile, context.timers().nanoTime() - attempt.start());
    Instant first = attempt.queued().initialAttemptTimestamp();
    long nanos = first == null ? 0 : Duration.between(first, context.timers().now()).toNanos();
    context.metrics().podScheduled(attempt.queued().attempts(), nanos);
    if (attempt.queued().wasFlushedFromUnschedulable()) {
      context.metrics().podScheduledAfterFlush();
    }
  }

  private void fail(CycleFailure cause) {
    CycleFailure own = requireNonNullElse(lostNode, cause);
    CycleFailure failure = barrier == null ? own : requireNonNullElse(barrier.failure(), own);
    atBarrier = false;
    end();
    if (cycles.isClosed()) {
      if (cycles.leads()) { // otherwise the scheduler that comes next may be binding the pod by now
        cycles.unreserveAndForget(attempt, pod);
      }
      context.queue().done(attempt.uid());
      return;
    }
    if (lostNode == null && (barrier == null || barrier.failure() == null) && context.health().problem() == null) {
      context.room().bindingFailed(pod, failure.message());
    }
    boolean forgotten = cycles.unreserveAndForget(attempt, pod);
    if (forgotten && !failure.unschedulable()) {
      // The pod itself is done with and goes to backoff whatever happens.
      context.queue().moveAllToActiveOrBackoffQueue(QueueEvents.ASSIGNED_POD_DELETE, pod, null, null);
    }
    boolean siblingsBind = barrier != null && barrier.isReleased() && lostNode == null;
    cycles.failures.failed(attempt, failure, siblingsBind ? NominatingInfo.override(pod.nodeName()) : NominatingInfo.CLEAR);
    if (forgotten && failure.unschedulable()) {
      // Only now, so that the event does not count as one that the pod has missed.
      context.queue().moveAllToActiveOrBackoffQueue(
          QueueEvents.ASSIGNED_POD_DELETE, pod, null, other -> !other.uid().equals(pod.uid()));
    }
    if (barrier != null) {
      barrier.failed(pod, own);
    }
    if (siblingsBind) {
      requireNonNull(barrier).unboundGang().forEach(this::clearNomination);
    }
  }

  /** A request for room keeps its nominations until it ends. */
  private void clearNomination(PodInfo member) {
    if (context.room().pinnedNode(member.uid()) == null && context.queue().nominator().nominatedNode(member.uid()) != null) {
      context.queue().nominator().addNominatedPod(member, NominatingInfo.CLEAR);
      cycles.statuses.nominated(member, "");
    }
  }

  private void end() {
    ended = true;
    lateNomination.stop();
    context.holds().release(pod.uid());
    if (preBinding != null) {
      context.preBindPods().remove(pod.uid());
      preBinding = null;
    }
    cycles.ended(this);
  }
}
