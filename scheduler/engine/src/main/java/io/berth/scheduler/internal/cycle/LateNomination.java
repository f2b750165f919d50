package io.berth.scheduler.internal.cycle;

import io.berth.framework.Timers;
import io.berth.framework.model.PodInfo;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Nominates an assumed pod to its node if it is not ready to be bound within a second, so that autoscalers and the next leader learn
 * of the node. Upstream writes the nomination before each PreBind. Most of those end within milliseconds, and the binding would then wait
 * for a write that it undoes. Owned by the scheduler's thread.
 */
final class LateNomination {
  private static final Duration DELAY = Duration.ofSeconds(1);

  private final BindingCycles cycles;
  private final CycleContext context;
  private final PodInfo assumed;
  private Timers.@Nullable Timer timer;
  private boolean stopped;

  LateNomination(BindingCycles cycles, PodInfo assumed) {
    this.cycles = cycles;
    this.context = cycles.context;
    this.assumed = assumed;
  }

  /** Starts the clock, unless the binding has begun or the cycle has ended. */
  void start() {
    if (!stopped) {
      timer = context.timers().schedule(DELAY, () -> context.thread().execute(this::write));
    }
  }

  /** Cancels the nomination, unless it has been sent. */
  void stop() {
    stopped = true;
    if (timer != null) {
      timer.cancel();
      cycles.statuses.dropLateNomination(assumed.uid());
    }
  }

  private void write() {
    PodInfo latest = context.pods().get(assumed.key());
    if (stopped || cycles.isClosed() || latest == null) {
      return;
    }
    if (latest.uid().equals(assumed.uid()) && latest.nodeName().isEmpty() && !latest.terminating()) {
      cycles.statuses.nominatedLate(latest, assumed.nodeName());
    }
  }
}
