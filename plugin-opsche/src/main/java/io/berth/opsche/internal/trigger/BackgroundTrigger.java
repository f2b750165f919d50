package io.berth.opsche.internal.trigger;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.PostFilterResult;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.internal.Enforcer;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The loop of the periodic and stable-queue modes. It ticks at multiples of its interval, and only while pods are pending.
 *
 * <p>A stable queue whose state is solved is checked once in each idle window, and not at each poll as in the paper, because a check takes
 * a snapshot.
 */
final class BackgroundTrigger implements Trigger {
  private final Handle handle;
  private final OpscheArgs args;
  private final SnapshotReader reader;
  private final Launcher launcher;
  private final Enforcer enforcer;
  private final long origin;
  private Set<String> pending = Set.of();
  private long windowStart;
  private boolean ticking;

  BackgroundTrigger(Handle handle, OpscheArgs args, SnapshotReader reader, Launcher launcher, Enforcer enforcer) {
    this.handle = handle;
    this.args = args;
    this.reader = reader;
    this.launcher = launcher;
    this.enforcer = enforcer;
    this.origin = handle.timers().nanoTime();
  }

  @Override
  public void podAttempted() {
    if (!ticking) {
      scheduleTick();
    }
  }

  @Override
  public CompletionStage<PostFilterResult> podFailed(PodInfo pod, Cancellation cancellation) {
    launcher.refusals.explainFirstWait(pod, launcher);
    return Trigger.super.podFailed(pod, cancellation);
  }

  @Override
  public PostFilterResult gangFailed(PodInfo member) {
    return podFailed(member, Cancellation.NEVER).toCompletableFuture().join();
  }

  private void scheduleTick() {
    ticking = true;
    long interval = (args.mode() == Mode.PERIODIC ? args.periodicInterval() : args.stablePollInterval()).toNanos();
    Duration delay = Duration.ofNanos(interval - (handle.timers().nanoTime() - origin) % interval);
    handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(this::tick));
  }

  private void tick() {
    ticking = false;
    if (!handle.planning().isRunning()) {
      enforcer.cancelSolving("the scheduler has stopped");
      return;
    }
    comparePending();
    if (pending.isEmpty()) {
      return;
    }
    scheduleTick();
    long now = handle.timers().nanoTime();
    if (launcher.isReady() && (args.mode() == Mode.PERIODIC || now - windowStart >= args.stableIdleWindow().toNanos())) {
      windowStart = now; // a queue that stays stable costs one snapshot a window, not one a poll
      launcher.launchIfUnsolved(PlanObserver.NONE);
    }
  }

  private void comparePending() {
    Set<String> uids = reader.pending().stream().map(PodInfo::uid).collect(Collectors.toSet());
    if (args.mode() == Mode.STABLE_QUEUE && !uids.equals(pending)) {
      windowStart = handle.timers().nanoTime();
      enforcer.cancelSolving("the set of pending pods has changed");
    }
    pending = uids;
  }

  @Override
  public boolean isDue() {
    return (ticking && launcher.hasWork()) || launcher.retriesSoon();
  }
}
