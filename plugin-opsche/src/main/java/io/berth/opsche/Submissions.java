package io.berth.opsche;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.internal.PluginExceptions;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.enforce.internal.Enforcer;
import io.berth.opsche.enforce.internal.TemporaryRefusals;
import io.berth.opsche.internal.MoveLimit;
import io.berth.opsche.internal.RateWait;
import io.berth.opsche.internal.trigger.Trigger;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.ports.EngineView;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.room.RoomControl;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** The plans that programs have submitted. They run one after the other, and before the plugin's own. */
final class Submissions implements PlanObserver {
  /** How often a plan that waits for the scheduler's start, or for the rate of evictions, checks whether it can begin. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  /** Reclaims count against the rate too, and may use it up for ever. */
  private static final Duration LONGEST_RATE_WAIT = Duration.ofMinutes(3);
  private static final String CLOSED = "the scheduler is closed";

  private final Handle handle;
  private final RoomControl room;
  private final OpscheArgs args;
  private final SnapshotReader reader;
  private final Enforcer enforcer;
  private final Trigger trigger;
  private final EngineView engine;
  private final RateWait rateWait;
  private final TemporaryRefusals refusals;
  private final Alarm poll;
  /** The only state that other threads touch, beside {@link #watched} and {@link #closed}. */
  private final Queue<Submission> waiting = new ConcurrentLinkedQueue<>();
  /** A signal may serve many plans, and never drops a callback. So each gets only one. */
  private final Set<Cancellation> watched = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
  private volatile boolean closed;
  private @Nullable Submission awaitingRate;
  private Instant rateWaitEnd = Instant.MAX;
  private @Nullable Submission running;
  private @Nullable PlanEvent latest;

  private record Submission(Map<String, String> nodesByPod, Cancellation withdrawal, CompletableFuture<SubmissionResult> end) {
    void cancel(String reason) {
      end.complete(new SubmissionResult(new PlanEvent(0, PlanState.CANCELLED, Plan.EMPTY, reason), !withdrawal.isCancelled()));
    }
  }

  Submissions(Handle handle, EngineView engine, ProtectionEnds protectionEnds, RoomControl room, OpscheArgs args, SnapshotReader reader,
      Enforcer enforcer, Trigger trigger, RateWait rateWait) {
    this.handle = handle;
    this.room = room;
    this.args = args;
    this.reader = reader;
    this.enforcer = enforcer;
    this.trigger = trigger;
    this.engine = engine;
    this.rateWait = rateWait;
    refusals = new TemporaryRefusals(handle, protectionEnds, args, reader);
    poll = new Alarm(handle, this::review);
  }

  /** May be called on any thread. */
  CompletionStage<SubmissionResult> add(Map<String, String> nodesByPod, Cancellation withdrawal) {
    Map<String, String> copy = new LinkedHashMap<>();
    nodesByPod.forEach((pod, node) -> copy.put(requireNonNull(pod, "a pod's key"), requireNonNull(node, "the node of pod " + pod)));
    var submission = new Submission(copy, withdrawal, new CompletableFuture<>());
    whyNotLeading().ifPresentOrElse(submission::cancel, () -> {
      waiting.add(submission);
      reviewSoon();
      if (watched.add(withdrawal)) {
        withdrawal.onCancel(this::reviewSoon);
      }
    });
    return submission.end.minimalCompletionStage();
  }

  private Optional<String> whyNotLeading() {
    return engine.whyNotLeading().or(() -> closed ? Optional.of(CLOSED) : Optional.empty());
  }

  /** May be called on any thread. If no task will run, the waiting plans are answered here. */
  private void reviewSoon() {
    if (closed) {
      cancelWaiting(CLOSED);
    } else if (!waiting.isEmpty()) {
      try {
        handle.schedulingExecutor().execute(this::review);
      } catch (RejectedExecutionException e) {
        cancelWaiting("the scheduler has stopped: its executor is full or has ended");
      }
    }
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  @Override
  public void changed(PlanEvent event) {
    latest = event;
    if (event.state().isEnd()) {
      reviewSoon();
    }
  }

  /** Answers the plans that will not run, and starts the first of the others if its time has come. */
  private void review() {
    dropWithdrawn();
    whyNotLeading().ifPresent(this::cancelWaiting);
    boolean isRunning = handle.planning().isRunning();
    if (isRunning && !handle.planning().isSynced()) {
      cancelWaiting("the scheduler has not read the cluster yet, since it cannot list a kind that it requires");
    }
    if (awaitingRate != null && handle.timers().now().isAfter(rateWaitEnd) && waiting.remove(awaitingRate)) {
      awaitingRate.cancel("other evictions have used up maxEvictionsPerMinute for three minutes");
    }
    Submission next = waiting.peek();
    boolean pausedOwnPlans = rateWait.isActive();
    if (!Objects.equals(next, awaitingRate)) {
      rateWaitEnd = handle.timers().now().plus(LONGEST_RATE_WAIT);
    }
    rateWait.setActive(next != null && isRunning && mustWaitForRate(next));
    awaitingRate = rateWait.isActive() ? next : null;
    if (next == null) {
      if (pausedOwnPlans) {
        trigger.submittedRunEnded();
      }
      return;
    }
    enforcer.cancelSolving("a plan was submitted");
    if (!isRunning || rateWait.isActive()) {
      poll.ringBy(handle.timers().now().plus(POLL_INTERVAL));
    } else if (enforcer.state() == PlanState.IDLE && !next.withdrawal.isCancelled() && waiting.remove(next)) {
      start(next);
    }
  }

  private void dropWithdrawn() {
    for (Submission each : List.copyOf(waiting)) {
      if (each.withdrawal.isCancelled() && waiting.remove(each)) {
        each.cancel("the plan was withdrawn: " + each.withdrawal.reason());
      }
    }
  }

  /** A plan that no wait can help goes on to its refusal. */
  private boolean mustWaitForRate(Submission plan) {
    int victims = (int) plan.nodesByPod.entrySet().stream().filter(target -> {
      PodInfo pod = handle.pod(target.getKey());
      return pod != null && !pod.nodeName().isEmpty() && !pod.nodeName().equals(target.getValue());
    }).count();
    return victims <= MoveLimit.of(args).moves() && !args.limits().reportOnly()
        && !room.allowsEvictions(args.limits(), victims);
  }

  private void start(Submission plan) {
    running = plan;
    enforcer.startSubmitted(reader::take, plan.nodesByPod, event -> {
      if (event.state().isEnd()) {
        running = null;
        trigger.submittedRunEnded();
        plan.end.complete(new SubmissionResult(event, isRetryable(plan, event.state())));
      }
    });
  }

  /** An exception here would leave the run without its end. */
  private boolean isRetryable(Submission plan, PlanState end) {
    if (end == PlanState.DISCARDED) {
      return PluginExceptions.get(Opsche.NAME, "its check of a refusal", () -> refusals.isTemporary(plan.nodesByPod), failure -> false);
    }
    return end != PlanState.DONE && end != PlanState.NO_PLAN;
  }

  /** No task runs after this, so the active plan cannot report its own end. */
  void close() {
    closed = true;
    poll.cancel();
    if (running != null && latest != null) {
      running.end.complete(new SubmissionResult(new PlanEvent(latest.run(), PlanState.CANCELLED, latest.plan(), CLOSED), true));
    }
    cancelWaiting(CLOSED);
  }

  private void cancelWaiting(String reason) {
    for (Submission next = waiting.poll(); next != null; next = waiting.poll()) {
      next.cancel(reason);
    }
  }
}
