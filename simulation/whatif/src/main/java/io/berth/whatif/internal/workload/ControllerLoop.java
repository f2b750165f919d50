package io.berth.whatif.internal.workload;

import io.berth.framework.Timers;
import io.berth.simulator.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * The executor and the timers of the controllers. Their tasks run when nothing else is due at the instant, so a workload is reconciled once
 * for a whole batch of bindings, not once for each pod.
 */
final class ControllerLoop implements Executor, Timers {
  private final VirtualTime time;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  /** The number of pending timers, by the time at which they were set. */
  private final TreeMap<Long, Integer> pendingTimers = new TreeMap<>();

  private long lastChange;
  private boolean posted;
  private boolean paused;

  ControllerLoop(VirtualTime time) {
    this.time = time;
  }

  /** Notes that the cluster has changed. */
  void changed() {
    lastChange = time.nanoTime();
  }

  /**
   * Returns whether a controller waits for a time at which it may act. A timer that was set after the last change does not count: it
   * retries a request that has been refused in the present state, such as an eviction against a budget.
   */
  boolean isWaitingSince(long nanoTime) {
    return !pendingTimers.isEmpty() && pendingTimers.firstKey() <= Math.min(lastChange, nanoTime);
  }

  /** Runs no tasks for this long. */
  void pause(Duration duration) {
    if (!paused) {
      paused = true;
      schedule(duration, () -> {
        paused = false;
        runTasks();
      });
    }
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (!posted) {
      posted = true;
      time.whenIdle(this::runTasks);
    }
  }

  private void runTasks() {
    while (!paused && !tasks.isEmpty()) {
      tasks.remove().run();
    }
    posted = false;
  }

  @Override
  public Timer schedule(Duration delay, Runnable task) {
    long set = time.nanoTime();
    pendingTimers.merge(set, 1, Integer::sum);
    Timer timer = time.schedule(delay, () -> {
      ended(set);
      task.run();
    });
    return () -> {
      boolean cancelled = timer.cancel();
      if (cancelled) {
        ended(set);
      }
      return cancelled;
    };
  }

  private void ended(long set) {
    pendingTimers.computeIfPresent(set, (_, count) -> count == 1 ? null : count - 1);
  }

  @Override
  public Instant now() {
    return time.now();
  }

  @Override
  public long nanoTime() {
    return time.nanoTime();
  }

  @Override
  public boolean isVirtual() {
    return true;
  }
}
