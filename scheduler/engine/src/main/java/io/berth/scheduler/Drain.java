package io.berth.scheduler;

import io.berth.framework.Timers;
import io.berth.framework.cluster.Cluster;
import io.berth.framework.cluster.ClusterSession;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.watches.ApiServerSession;
import io.berth.objects.internal.watches.ForwardingCluster;
import io.berth.scheduler.internal.cycle.BindingCycles;
import io.berth.scheduler.internal.runtime.SchedulingThread;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time in which a closed scheduler ends its binding cycles. Writes stay open, so that a gang is not left half bound, and plugins can
 * undo their work. It ends when no cycle is left, and the blocking calls and writes that plugins have begun meanwhile have ended.
 *
 * <p>Three limits keep it short. First, PreBind calls that ignore their cancellation are abandoned. Then the writes stop, so that bindings
 * which still wait in the client fail, and their pods are unreserved. Last, the scheduler ends whatever is left. While a gang is being
 * bound, the last two limits are as late as a pod's default grace period of 30 seconds allows. The Lease is renewed meanwhile.
 *
 * <p>Without the Lease there is no such time, and nothing is unreserved, because the next leader may be binding the same pods. Thread-safe.
 */
final class Drain {
  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
  private static final Duration PRE_BIND_LIMIT = Duration.ofSeconds(3);
  private static final Duration WRITES_LIMIT = Duration.ofSeconds(5);
  private static final Duration WRITES_LIMIT_FOR_GANGS = Duration.ofSeconds(18);
  private static final Duration TIME_AFTER_WRITES = Duration.ofSeconds(2);

  private final ClusterSession session;
  private final SchedulingThread thread;
  private final Timers timers;
  private final List<Timers.Timer> limits = new ArrayList<>(); // guarded by this
  private final AtomicInteger openWork = new AtomicInteger();
  private final CountDownLatch over = new CountDownLatch(1);
  private volatile boolean begun;
  private volatile boolean bindsGang;
  // These two are confined to the scheduler's thread.
  private @Nullable Runnable afterwards;
  private Runnable onWorkEnded = () -> {};

  Drain(ClusterSession session, SchedulingThread thread, Timers timers) {
    this.session = session;
    this.thread = thread;
    this.timers = timers;
  }

  /** Returns whether the scheduler may still act on its pods. */
  boolean leads() {
    return over.getCount() > 0 && !(session instanceof ApiServerSession remote && remote.lacksLease());
  }

  boolean hasBegun() {
    return begun;
  }

  /** Returns whether the writes have to stay open. */
  boolean needsWrites() {
    return begun && leads();
  }

  /** Starts the time limits, if there is a cycle to end. Idempotent. */
  synchronized void begin(BindingCycles bindings) {
    if (begun || bindings.isEmpty() || !leads()) {
      return;
    }
    try {
      // These steps must also run if the application has ended its executor meanwhile.
      limits.add(timers.schedule(PRE_BIND_LIMIT, () -> thread.executeClosingTask(() -> {
        bindings.abandonPreBinds();
        bindsGang = bindings.isBindingGang();
      })));
      limits.add(timers.schedule(WRITES_LIMIT, unlessBindingGang(session::stopWrites)));
      limits.add(timers.schedule(WRITES_LIMIT.plus(TIME_AFTER_WRITES), unlessBindingGang(() -> giveUp(bindings))));
      limits.add(timers.schedule(WRITES_LIMIT_FOR_GANGS, session::stopWrites));
      limits.add(timers.schedule(WRITES_LIMIT_FOR_GANGS.plus(TIME_AFTER_WRITES), () -> giveUp(bindings)));
      begun = true;
    } catch (RejectedExecutionException e) {
      LOG.warn("the application's timers have ended before the scheduler was closed, so it cannot wait for its binding cycles");
    }
  }

  private Runnable unlessBindingGang(Runnable step) {
    return () -> {
      if (!bindsGang || !leads()) {
        step.run();
      }
    };
  }

  /** Blocks until the drain is over, if it has begun. Not for the scheduler's thread. */
  void await() throws InterruptedException {
    if (begun) {
      var _ = over.await(WRITES_LIMIT_FOR_GANGS.plus(TIME_AFTER_WRITES).toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Ends the wait. From now on, no pod is bound or unreserved. */
  void giveUp(BindingCycles bindings) {
    over.countDown();
    if (begun) {
      thread.executeClosingTask(() -> endIfDone(bindings));
    }
  }

  /** Runs the task at the end, or at once if there is nothing to wait for. For the scheduler's thread, after the cycles are cancelled. */
  void then(BindingCycles bindings, Runnable task) {
    afterwards = task;
    onWorkEnded = () -> endIfDone(bindings);
    bindings.whenEmpty(() -> thread.execute(onWorkEnded));
    endIfDone(bindings);
  }

  private void endIfDone(BindingCycles bindings) {
    Runnable task = afterwards;
    boolean isDone = bindings.isEmpty() && openWork.get() == 0;
    if (task == null || (!isDone && needsWrites())) {
      return;
    }
    afterwards = null;
    if (begun && !isDone) {
      LOG.warn("the scheduler ends with {} binding cycles and {} calls of plugins unfinished", bindings.uids().size(), openWork.get());
    }
    bindings.abandonPreBinds();
    over.countDown();
    cancelLimits();
    task.run();
  }

  private synchronized void cancelLimits() {
    limits.forEach(Timers.Timer::cancel);
  }

  /** Returns a stage with the same outcome. If the drain has begun, it waits for that, and for the next step that depends on it. */
  <T extends @Nullable Object> CompletionStage<T> awaiting(CompletionStage<T> work) {
    if (!begun) {
      return work;
    }
    openWork.incrementAndGet();
    var relay = new CompletableFuture<T>();
    work.whenComplete((value, failure) -> {
      var _ = failure == null ? relay.complete(value) : relay.completeExceptionally(failure);
      thread.execute(() -> { // behind the tasks that the plugin's dependent steps have posted
        openWork.decrementAndGet();
        onWorkEnded.run();
      });
    });
    return relay;
  }

  /** Returns a view whose writes are {@linkplain #awaiting(CompletionStage) awaited}. */
  Cluster awaitingWrites(Cluster cluster) {
    return new ForwardingCluster(cluster) {
      @Override
      protected <R> CompletionStage<R> send(Supplier<CompletionStage<R>> request) {
        return awaiting(request.get());
      }

      @Override
      public <T extends HasMetadata> CompletionStage<WriteOutcome<T>> delete(ObjectRef<T> object) {
        return send(() -> cluster.delete(object));
      }
    };
  }
}
