package io.berth.scheduler.internal.runtime;

import io.berth.framework.Timers;
import io.berth.framework.internal.PluginExceptions;
import io.berth.services.internal.guard.ThreadConfinement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The one thread of a scheduler, as an executor of tasks that run one after the other. After each task the engine looks whether a cycle
 * can begin.
 */
public final class SchedulingThread implements Executor {
  private static final int KEPT_FAILURES = 16;

  private static volatile @Nullable TaskMeter meter;

  private final SerialExecutor executor;
  private final List<Exception> failures = new ArrayList<>();
  private final Set<Throwable> reported = Collections.newSetFromMap(new WeakHashMap<>());
  private final ThreadConfinement confinement = new ThreadConfinement();
  private final AtomicLong tasksStarted = new AtomicLong();
  private volatile @Nullable Thread busyThread;
  private volatile long taskStart;
  private LongSupplier nanoTime = () -> 0;
  private Runnable afterTask = () -> {};
  private Consumer<Error> onError = error -> {};
  private Consumer<RejectedExecutionException> onLostTask = refusal -> {};
  private Consumer<PluginExceptions.Failure> onException = PluginExceptions.listener();

  /** A measurement of single tasks, for benchmarks. It is called on the scheduler's thread. */
  public interface TaskMeter {
    /** Is called with the scheduler's time, which in a simulation is the simulated one. */
    void taskBegins(long nanoTime);

    void taskEnds();
  }

  /** Sets the meter of all schedulers in this process, so that a benchmark can measure those that a command creates. */
  public static void meterAllTasksWith(@Nullable TaskMeter taskMeter) {
    meter = taskMeter;
  }

  /** Wraps any executor. The tasks run one at a time and in order, even if it has several threads. */
  public SchedulingThread(Executor executor) {
    this.executor = new SerialExecutor(executor, refusal -> onLostTask.accept(refusal));
  }

  /** What is done after each task. To be set before the first one. */
  public void afterTask(Runnable action) {
    afterTask = action;
  }

  /** Who hears of a task that ends by an {@link Error}, which is then thrown on. To be set before the first one. */
  public void onError(Consumer<Error> action) {
    onError = action;
  }

  /** Sets the listener for a task that never runs because the executor has refused it, before the first task. */
  public void onLostTask(Consumer<RejectedExecutionException> listener) {
    onLostTask = listener;
  }

  /** Sets the listener for the exceptions that a task throws or {@linkplain PluginExceptions reports}, before the first task. */
  public void onException(Consumer<PluginExceptions.Failure> listener) {
    onException = listener.andThen(failure -> reported.add(failure.exception()));
  }

  /** Returns whether the listener has had this cause of an error, which is then in the log already. */
  public boolean wasReported(@Nullable Throwable cause) {
    return reported.contains(cause);
  }

  @Override
  public void execute(Runnable task) {
    executor.execute(() -> run(task));
  }

  /** Runs a program's task. If the executor refuses it, only the caller is told, since the scheduler has lost nothing. */
  public void executeOrThrow(Runnable task) {
    executor.executeOrThrow(() -> run(task));
  }

  /** Runs the task that ends the scheduler. If the executor has ended first, the caller's thread stands in for it. */
  public void executeClosingTask(Runnable task) {
    executor.executeClosingTask(() -> run(task));
  }

  /** Returns whether the caller is inside one of the tasks. Any thread. */
  public boolean isInTask() {
    return executor.isInTask();
  }

  /**
   * Runs a task that is on the thread already. A task that throws is a bug of ours; it is kept for the invariants, and the rest goes
   * on. After an {@link Error} nobody knows what is left of the scheduler: it is told, and thrown on.
   */
  public void run(Runnable task) {
    confinement.claim();
    tasksStarted.incrementAndGet();
    taskStart = nanoTime.getAsLong();
    busyThread = Thread.currentThread();
    TaskMeter measuring = meter;
    if (measuring != null) {
      measuring.taskBegins(taskStart);
    }
    try {
      PluginExceptions.reportingTo(onException, task);
    } catch (Exception e) {
      taskFailed("", e);
    } catch (Error e) {
      onError.accept(e);
      throw e;
    } finally {
      busyThread = null;
    }
    afterTask.run();
    if (measuring != null) {
      measuring.taskEnds();
    }
  }

  /** Reports the exception of a task, and keeps it for the invariants. The plugin's name is empty if it is unknown. */
  public void taskFailed(String plugin, Exception thrown) {
    onException.accept(new PluginExceptions.Failure(plugin, "a task", thrown));
    if (failures.size() < KEPT_FAILURES) {
      failures.add(thrown);
    }
  }

  /** Returns the tracker of the thread that runs the tasks. */
  public ThreadConfinement confinement() {
    return confinement;
  }

  /** Sets the clock of {@link #busyFor}, before the first task. */
  public void measureBy(Timers timers) {
    nanoTime = timers::nanoTime;
  }

  /** Returns how long the current task has run, or zero between tasks. Any thread. */
  public Duration busyFor() {
    long now = nanoTime.getAsLong();
    return busyThread == null ? Duration.ZERO : Duration.ofNanos(Math.max(0, now - taskStart));
  }

  /** Interrupts the current task if it has run for this long. Any thread. */
  public void interruptAfter(Duration patience) {
    Thread busy = busyThread;
    if (busy != null && busyFor().compareTo(patience) >= 0) {
      busy.interrupt();
    }
  }

  long tasksStarted() {
    return tasksStarted.get();
  }

  @Nullable Thread busyThread() {
    return busyThread;
  }

  /** What tasks have thrown, the first few. */
  public List<Exception> failures() {
    return List.copyOf(failures);
  }

  /**
   * Calls back on this thread when the stage is complete: before this method returns if it is complete already, else in a task of its
   * own. Must be called on this thread.
   */
  public <T> void whenDone(CompletionStage<T> stage, BiConsumer<@Nullable T, @Nullable Throwable> callback) {
    Thread caller = Thread.currentThread();
    boolean[] inside = {true};
    stage.whenComplete(
        (value, thrown) -> {
          if (Thread.currentThread() == caller && inside[0]) {
            callback.accept(value, thrown);
          } else {
            execute(() -> callback.accept(value, thrown));
          }
        });
    inside[0] = false;
  }
}
