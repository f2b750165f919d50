package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.base.LoopFailures;
import java.time.Duration;
import java.time.Instant;

/** Runs a task on request, at most once a second, and only after the scheduler has listed the cluster. */
public final class Ticker {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final Handle handle;
  private final Runnable task;
  private long earliestNanos;
  private long requests;
  private boolean due;
  private Delay delay = Delay.NONE;
  private final Alarm alarm;

  /** The one delay that each run may have. */
  private enum Delay {
    NONE,
    RUNNING,
    USED
  }

  /** Creates a ticker. If the task keeps failing, the scheduler's readiness and metrics show the name of the loop. */
  public Ticker(Handle handle, LoopFailures loopFailures, String loop, Runnable task) {
    loopFailures.register(loop);
    this.handle = handle;
    this.task = () -> loopFailures.run(loop, task, () -> requestAt(handle.timers().now().plus(LoopFailures.RETRY)));
    this.alarm = new Alarm(handle, this::request);
    this.earliestNanos = handle.timers().nanoTime();
  }

  public boolean isDue() {
    return due;
  }

  public long requests() {
    return requests;
  }

  public void request() {
    requests++;
    if (!due) {
      due = true;
      runAfterPause();
    }
  }

  /** Requests a run at a later time. Only the earliest time is kept, and the task must repeat the others. */
  public void requestAt(Instant time) {
    alarm.ringBy(time);
  }

  /** Postpones the next run until a second from now. */
  public void startPeriod() {
    earliestNanos = handle.timers().nanoTime() + PERIOD.toNanos();
  }

  /** Delays a run that could begin at once, for a second or until {@link #endDelay}. Returns whether the next run is so delayed. */
  public boolean delay() {
    if (delay == Delay.NONE && pause().isZero()) {
      delay = Delay.RUNNING;
      startPeriod();
    }
    return delay == Delay.RUNNING;
  }

  public void endDelay() {
    if (delay == Delay.RUNNING) {
      delay = Delay.USED;
      earliestNanos = handle.timers().nanoTime();
      runAfterPause();
    }
  }

  /** Requests a run that {@link #delay} does not affect. */
  public void requestWithoutDelay() {
    delay = Delay.USED;
    request();
  }

  private Duration pause() {
    return Duration.ofNanos(Math.max(0, earliestNanos - handle.timers().nanoTime()));
  }

  private void runAfterPause() {
    handle.timers().schedule(pause(), () -> handle.schedulingExecutor().execute(this::run));
  }

  private void run() {
    if (!due || handle.planning().isClosed()) {
      return;
    }
    if (!handle.planning().isSynced()) {
      startPeriod();
    }
    if (pause().isZero()) {
      due = false;
      delay = Delay.NONE;
      startPeriod();
      long start = handle.timers().nanoTime();
      task.run();
      long end = handle.timers().nanoTime();
      earliestNanos = Math.max(earliestNanos, end + (end - start)); // slow runs leave half of the time to cycles
    } else {
      runAfterPause();
    }
  }
}
