package io.berth.services.internal.base;

import io.berth.framework.Handle;
import io.berth.framework.Timers;
import io.berth.framework.internal.PluginExceptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link Handle#every}. Thread-safe. */
public final class PeriodicTask implements Timers.Timer {
  private final Handle handle;
  private final Duration period;
  private final Runnable task;
  private Timers.@Nullable Timer next;
  private volatile boolean cancelled;

  private PeriodicTask(Handle handle, Duration period, Runnable task) {
    this.handle = handle;
    this.period = period;
    this.task = task;
  }

  public static PeriodicTask start(Handle handle, Duration period, Runnable task) {
    if (period.isNegative() || period.isZero()) {
      throw new IllegalArgumentException("the period of a task must be positive, not " + period);
    }
    var periodic = new PeriodicTask(handle, period, task);
    periodic.scheduleNext();
    return periodic;
  }

  private synchronized void scheduleNext() {
    if (!cancelled) {
      next = handle.timers().schedule(period, () -> handle.schedulingExecutor().execute(this::run));
    }
  }

  private void run() {
    if (cancelled || handle.planning().isClosed()) {
      return;
    }
    if (handle.planning().isRunning() || FitCheckLink.of(handle).isStarted()) { // a look-up needs the scheduler's thread
      PluginExceptions.run("", "a periodic task", task);
    }
    scheduleNext();
  }

  @Override
  public synchronized boolean cancel() {
    boolean first = !cancelled;
    cancelled = true;
    if (next != null) {
      next.cancel();
    }
    return first;
  }
}
