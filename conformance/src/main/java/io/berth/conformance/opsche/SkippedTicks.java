package io.berth.conformance.opsche;

import io.berth.framework.Handle;
import io.berth.framework.PodWait;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.QueueRules;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes the periodic mode skip a tick if the pending pods differ from those of the last tick, as the plugin of the paper's authors does.
 * It poses as a remedy that comes before plans, so the profile must have no queues.
 */
public final class SkippedTicks implements QueueRules {
  private final Handle handle;
  private final Duration interval;
  private Set<String> pending = Set.of();
  private boolean changed;

  private SkippedTicks(Handle handle, Duration interval) {
    this.handle = handle;
    this.interval = interval;
  }

  /** Starts to tick. Call it just before the plugin is created, so that each tick comes just before the plugin's. */
  public static void start(Handle handle, Duration interval) {
    var ticks = new SkippedTicks(handle, interval);
    SchedulerServices.of(handle).queueRules.provide(ticks);
    ticks.scheduleTick();
  }

  private void scheduleTick() {
    handle.timers().schedule(interval, () -> {
      scheduleTick();
      handle.schedulingExecutor().execute(this::comparePending);
    });
  }

  private void comparePending() {
    Set<String> now = handle.podWaits().stream()
        .filter(wait -> wait.stage() != PodWait.Stage.BIND)
        .map(wait -> wait.pod().uid())
        .collect(Collectors.toSet());
    changed = !now.equals(pending);
    pending = now;
  }

  @Override
  public boolean haveYetToRefuse(PodInfo pod) {
    return changed;
  }
}
