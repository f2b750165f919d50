package io.berth.services.internal.base;

import io.berth.framework.Handle;
import io.berth.framework.Timers;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Runs a task on the scheduler's thread at the earliest time that was requested. The task must request the later times again. */
public final class Alarm {
  private final Handle handle;
  private final Runnable task;
  private Instant due = Instant.MAX;
  private Timers.@Nullable Timer timer;

  public Alarm(Handle handle, Runnable task) {
    this.handle = handle;
    this.task = task;
  }

  /** Requests a run at this time, or in the next task if it has come. {@link Instant#MAX} requests none. */
  public void ringBy(Instant time) {
    if (!time.isBefore(due)) {
      return;
    }
    cancel();
    due = time;
    Runnable post = () -> handle.schedulingExecutor().execute(() -> {
      if (due.equals(time)) {
        cancel();
        task.run();
      }
    });
    Instant now = handle.timers().now();
    if (time.isAfter(now)) {
      timer = handle.timers().schedule(Duration.between(now, time), post);
    } else {
      post.run();
    }
  }

  /** Returns whether a run is requested for this time or an earlier one. */
  public boolean ringsBy(Instant time) {
    return !due.isAfter(time);
  }

  public void cancel() {
    due = Instant.MAX;
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
