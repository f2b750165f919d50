package io.berth.scheduler.internal.cycle;

import io.berth.framework.Timers;
import io.berth.scheduler.internal.runtime.GoDuration;
import io.berth.scheduler.internal.runtime.PreBindPods;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The time limit of one pod's PreBind phase: first cancels the plugins, then stops waiting for those that ignore the cancellation. */
final class PreBindDeadline {
  /** Lets a cancelled plugin finish a request in flight before Unreserve runs. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final CycleContext context;
  private Timers.@Nullable Timer timer;
  private boolean stopped;

  PreBindDeadline(CycleContext context) {
    this.context = context;
  }

  /** Starts the clock, unless there is no limit or the phase has already ended. */
  void start(PreBindPods.Entry pod, Runnable abandon) {
    Duration limit = context.preBindTimeout();
    if (!limit.isZero()) {
      after(
          limit,
          () -> {
            pod.abort("timed out after " + GoDuration.format(limit));
            after(GRACE, abandon);
          });
    }
  }

  void stop() {
    stopped = true;
    if (timer != null) {
      timer.cancel();
    }
  }

  private void after(Duration delay, Runnable action) {
    if (!stopped) {
      timer = context.timers().schedule(delay, () -> context.thread().execute(action));
    }
  }
}
