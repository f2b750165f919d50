package io.berth.scheduler;

import static java.util.stream.Collectors.joining;

import io.berth.framework.Timers;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The executors for computations and blocking calls, with a count of each plugin's running and waiting calls. Thread-safe.
 *
 * <p>The pool counts as full when a call has waited ten seconds for a worker. That rule needs no knowledge of the executor's size, so it
 * also holds for an application's own executor, and a burst of quick calls does not meet it. For example, a plugin calls a service that
 * hangs. Its first calls use up its limit, and ten seconds after its next call, the report names the plugin.
 */
final class WorkPool {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Executor work;
  private final Function<String, Executor> blockingByPlugin;
  private final Timers timers;
  private final SchedulerMetrics metrics;
  // All of these are guarded by this.
  private final Map<String, Calls> byPlugin = new TreeMap<>();
  /** The oldest comes first. */
  private final Set<WaitingCall> waiting = new LinkedHashSet<>();
  /** Set while a call waits. */
  private Timers.@Nullable Timer nextCheck;
  private @Nullable Consumer<String> warnings;
  private boolean warned;
  private boolean closed;

  /** The counts of one plugin. Its series appear with its first call. */
  private final class Calls {
    final String plugin;
    final Gauge gauge = metrics.gauge("berth_blocking_calls", "Calls of plugins that run on a worker, or wait for one.", "plugin", "state");
    int running;
    int queued;

    Calls(String plugin) {
      this.plugin = plugin;
    }

    void add(int moreRunning, int moreQueued) {
      running += moreRunning;
      queued += moreQueued;
      if (!closed) {
        gauge.set(running, plugin, "running");
        gauge.set(queued, plugin, "waiting");
      }
    }
  }

  private final class WaitingCall {
    final Calls calls;
    final long sinceNanos = timers.nanoTime();

    WaitingCall(Calls calls) {
      this.calls = calls;
    }
  }

  WorkPool(Executor work, Function<String, Executor> blockingByPlugin, Timers timers, SchedulerMetrics metrics) {
    this.work = work;
    this.blockingByPlugin = blockingByPlugin;
    this.timers = timers;
    this.metrics = metrics;
  }

  /** Reports each time that the pool becomes full. Workers then cancel timers, which the clock of a test may not allow. */
  synchronized void warnTo(Consumer<String> log) {
    warnings = log;
  }

  /** Returns the work executor, whose tasks count as calls of this plugin. */
  Executor of(String plugin) {
    return task -> submit(work, plugin, task);
  }

  /** Returns the executor for this plugin's blocking calls. */
  Executor blockingOf(String plugin) {
    return task -> submit(blockingByPlugin.apply(plugin), plugin, task);
  }

  private void submit(Executor executor, String plugin, Runnable task) {
    WaitingCall call = beginWait(plugin);
    try {
      executor.execute(() -> run(call, task));
    } catch (RuntimeException e) {
      endWait(call, 0);
      throw e;
    }
  }

  private void run(WaitingCall call, Runnable task) {
    endWait(call, 1);
    try {
      task.run();
    } finally {
      synchronized (this) {
        call.calls.add(-1, 0);
      }
    }
  }

  private synchronized WaitingCall beginWait(String plugin) {
    var call = new WaitingCall(byPlugin.computeIfAbsent(plugin, Calls::new));
    if (!closed) {
      waiting.add(call);
      call.calls.add(0, 1);
      if (nextCheck == null && warnings != null) {
        nextCheck = timers.schedule(PATIENCE, this::check);
      }
    }
    return call;
  }

  private synchronized void endWait(WaitingCall call, int nowRunning) {
    if (waiting.remove(call)) {
      call.calls.add(nowRunning, -1);
    }
    if (waiting.isEmpty()) {
      cancelCheck();
      warned = false;
    }
  }

  /** Warns once, until no call waits any more. */
  private synchronized void check() {
    cancelCheck();
    if (waiting.isEmpty() || warned || warnings == null) {
      return;
    }
    Optional<String> full = whyFull();
    warned = full.isPresent();
    if (warned) {
      warnings.accept(full.orElseThrow());
    } else {
      nextCheck = timers.schedule(PATIENCE.minus(longestWait()), this::check);
    }
  }

  /** Returns which plugins occupy the workers, if the pool is full. */
  synchronized Optional<String> whyFull() {
    if (longestWait().compareTo(PATIENCE) < 0) {
      return Optional.empty();
    }
    String holders = byPlugin.values().stream().filter(calls -> calls.running > 0)
        .sorted(Comparator.comparingInt(calls -> -calls.running))
        .map(calls -> calls.running + " of plugin " + calls.plugin).collect(joining(", "));
    String cause = holders.isEmpty() ? "The work executor runs no call of this scheduler; check what else occupies it"
        : "Running calls: " + holders + ". Give each call a time-out, and poll with Handle.poll";
    return Optional.of("no worker is free for blocking calls, and one of plugin " + waiting.iterator().next().calls.plugin
        + " has waited for " + longestWait().toSeconds() + " s. " + cause);
  }

  private Duration longestWait() {
    return waiting.isEmpty() ? Duration.ZERO : Duration.ofNanos(timers.nanoTime() - waiting.iterator().next().sinceNanos);
  }

  /** Ends the reports, since a closed executor drops its waiting calls. */
  synchronized void close() {
    byPlugin.values().forEach(calls -> calls.add(-calls.running, -calls.queued));
    closed = true;
    waiting.clear();
    cancelCheck();
  }

  private void cancelCheck() {
    if (nextCheck != null) {
      nextCheck.cancel();
      nextCheck = null;
    }
  }
}
