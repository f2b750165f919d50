package io.berth.opsche;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.opsche.enforce.Enforcer;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.snapshot.SnapshotReader;
import io.berth.opsche.trigger.Trigger;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** The plans that programs have submitted. They run one after the other, and before the plugin's own. */
final class Submissions implements PlanObserver {
  private final Handle handle;
  private final SnapshotReader reader;
  private final Enforcer enforcer;
  private final Trigger trigger;
  /** The only state that other threads touch, beside {@link #closed}. */
  private final Queue<Submission> waiting = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;
  private @Nullable Submission running;
  private @Nullable PlanEvent latest;

  private record Submission(Map<String, String> nodesByPod, CompletableFuture<PlanEvent> end) {}

  Submissions(Handle handle, SnapshotReader reader, Enforcer enforcer, Trigger trigger) {
    this.handle = handle;
    this.reader = reader;
    this.enforcer = enforcer;
    this.trigger = trigger;
  }

  /** May be called on any thread. */
  CompletionStage<PlanEvent> add(Map<String, String> nodesByPod) {
    Map<String, String> copy = new LinkedHashMap<>();
    nodesByPod.forEach((pod, node) -> copy.put(requireNonNull(pod, "a pod's key"), requireNonNull(node, "the node of pod " + pod)));
    var submission = new Submission(copy, new CompletableFuture<>());
    waiting.add(submission);
    if (closed) {
      cancelWaiting("the scheduler is closed");
    } else {
      handle.schedulingExecutor().execute(this::startNext);
    }
    return submission.end.minimalCompletionStage();
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  @Override
  public void changed(PlanEvent event) {
    latest = event;
    if (event.state().isEnd() && !waiting.isEmpty()) {
      handle.schedulingExecutor().execute(this::startNext);
    }
  }

  private void startNext() {
    if (!handle.planning().isRunning() || !handle.planning().isSynced()) {
      cancelWaiting("the scheduler has not read the cluster yet, is a standby, or has stopped");
    }
    if (!waiting.isEmpty()) {
      enforcer.cancelSolving("a plan was submitted");
    }
    Submission next = enforcer.state() == PlanState.IDLE ? waiting.poll() : null;
    if (next != null) {
      running = next;
      enforcer.startSubmitted(reader::take, next.nodesByPod, event -> {
        if (event.state().isEnd()) {
          running = null;
          trigger.submittedRunEnded();
          next.end.complete(event);
        }
      });
    }
  }

  /** No task runs after this, so the active plan cannot report its own end. */
  void close() {
    closed = true;
    if (running != null && latest != null) {
      running.end.complete(new PlanEvent(latest.run(), PlanState.CANCELLED, latest.plan(), "the scheduler is closed"));
    }
    cancelWaiting("the scheduler is closed");
  }

  private void cancelWaiting(String reason) {
    for (Submission next = waiting.poll(); next != null; next = waiting.poll()) {
      next.end.complete(new PlanEvent(0, PlanState.CANCELLED, Plan.EMPTY, reason));
    }
  }
}
