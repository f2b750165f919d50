package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.resize.queues.QueueListener;
import io.berth.resize.queues.internal.CoreDecisions;
import java.time.Duration;

/**
 * Settles the cores of semi-preemptible gangs in a task of its own. No trial runs then, and the quota of a replica that has just left is
 * held already. A standby settles nothing, since it lacks the leader's decisions until it takes over.
 */
public final class CorePromotions implements QueueListener {
  private final Handle handle;
  private final CoreDecisions cores;
  private final Batch batch;
  private boolean isStarted;

  CorePromotions(Handle handle, CoreDecisions cores, PlannedUsage planned) {
    this.handle = handle;
    this.cores = cores;
    batch = new Batch(handle, Duration.ZERO, _ -> cores.settle(planned::keptFrom));
    cores.settleOnRequest(this::settleLater);
  }

  /** Must be called when the scheduler has listed the cluster and leads. */
  public void start() {
    isStarted = true;
    settleLater();
  }

  /** Held quota can come free without a change of the accounting. */
  @Override
  public void usageChanged(String queue, boolean released) {
    if (released) {
      settleLater();
    }
  }

  private void settleLater() {
    if (isStarted && cores.isDue() && !handle.planning().isInTrial()) {
      batch.addAll();
    }
  }
}
