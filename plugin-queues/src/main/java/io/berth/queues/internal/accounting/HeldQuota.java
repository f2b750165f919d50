package io.berth.queues.internal.accounting;

import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueUsage;
import java.util.HashMap;
import java.util.Map;

/** One check of which held places a queue's quota covers. Room above the quota is not held, or it would be kept from its owner. */
public final class HeldQuota {
  private final SchedulerQueues queues;
  private final String name;
  private final Map<Integer, QueueAmounts> below = new HashMap<>();
  private QueueUsage usage;

  /** Begins a check of a queue whose held places have this usage together. */
  public HeldQuota(SchedulerQueues queues, String name, QueueUsage held) {
    this.queues = queues;
    this.name = name;
    usage = queues.planned().of(name).plus(held);
  }

  /**
   * Returns whether a place is above the quota, and then no longer counts it. The pods that a reclaim would take before the place's pod do
   * not count for it.
   */
  public boolean dropIfAbove(QueueAmounts room, boolean preemptible, int priority) {
    QueueInfo queue = queues.accounting().tree().queue(name);
    QueueAmounts used = preemptible
        ? usage.allocated().minus(below.computeIfAbsent(priority, _ -> queues.placed().chargesBelow(name, priority)))
        : usage.allocatedNonPreemptible();
    boolean isAbove = queue == null || QuotaStanding.borrowedBy(queue, ShareAmounts.of(used), ShareAmounts.of(room)) != null;
    if (isAbove) {
      usage = usage.minus(QueueUsage.placed(room, preemptible));
    }
    return isAbove;
  }
}
