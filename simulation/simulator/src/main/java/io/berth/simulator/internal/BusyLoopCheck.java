package io.berth.simulator.internal;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import java.time.Duration;

/**
 * Detects a scheduler that keeps running tasks although the cluster does not change. Unlike the limit of events at one instant, it also
 * finds a loop through a timer with a tiny delay. The bound leaves room for a retry of every pod. Not thread-safe.
 */
public final class BusyLoopCheck {
  private static final Duration WINDOW = Duration.ofSeconds(10);
  private static final int TASKS = 2_000;
  private static final int TASKS_PER_POD = 50;

  private final VirtualTime time;
  private final InMemoryCluster cluster;
  private long version = -1;
  private long windowStart;
  private long tasks;

  public BusyLoopCheck(VirtualTime time, InMemoryCluster cluster) {
    this.time = time;
    this.cluster = cluster;
  }

  /** Counts a task, and returns whether there have been too many since the last change. */
  public boolean countTask() {
    if (cluster.resourceVersion() != version || time.nanoTime() - windowStart > WINDOW.toNanos()) {
      version = cluster.resourceVersion();
      windowStart = time.nanoTime();
      tasks = 0;
    }
    tasks++;
    boolean isWorthCountingPods = tasks % TASKS == 0;
    return isWorthCountingPods && tasks >= TASKS + (long) TASKS_PER_POD * cluster.list(ResourceKind.PODS).size();
  }

  /** Describes the loop. */
  public String message() {
    return tasks + " tasks have run within " + WINDOW.toSeconds() + " s, until " + time.now() + ", although the cluster has not changed";
  }
}
