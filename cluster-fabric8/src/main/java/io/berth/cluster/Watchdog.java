package io.berth.cluster;

import io.fabric8.kubernetes.client.utils.Utils;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A timer that runs a task unless it is restarted or stopped in time. Thread-safe. */
final class Watchdog {
  /** Runs a short task after a delay, on any thread. */
  interface Delays {
    /** Real time, on the timer thread that all fabric8 clients share. */
    Delays REAL = (delay, task) -> Utils.schedule(Runnable::run, task, delay.toMillis(), TimeUnit.MILLISECONDS);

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

  private void cancelPending() {
    if (pending != null) {
      pending.cancel(false);
      pending = null;
    }
  }
}
