package io.berth.cluster;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A timer that runs a task unless it is restarted or stopped in time. Thread-safe. */
final class Watchdog {
  /** Runs a short task after a delay, on any thread. */
  interface Delays {
    /** Real time, on one daemon thread that ends when no task is pending. */
    Delays REAL = realTime();

    Future<?> schedule(Duration delay, Runnable task);
  }

  private final Delays delays;
  private @Nullable Future<?> pending;
  private boolean stopped;

  Watchdog(Delays delays) {
    this.delays = delays;
  }

  /** Replaces the pending task. Does nothing after {@link #stop}. */
  synchronized void restart(Duration delay, Runnable task) {
    cancelPending();
    if (!stopped) {
      pending = delays.schedule(delay, task);
    }
  }

  synchronized void stop() {
    stopped = true;
    cancelPending();
  }

  /** Each response and each watch event cancels a timer. fabric8's timer would fill in a stack trace every time. */
  private static Delays realTime() {
    var timer = new ScheduledThreadPoolExecutor(1, task -> {
      var thread = new Thread(task, "berth-watchdog");
      thread.setDaemon(true);
      return thread;
    });
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(30, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return (delay, task) -> timer.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void cancelPending() {
    if (pending != null) {
      pending.cancel(false);
      pending = null;
    }
  }
}
