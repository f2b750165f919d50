package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;

/**
 * A pending pod, or a pod with a deferred resize, that asks for the room of other queues.
 *
 * @param heldByOwnQueue whether the limit of its own queue holds the pod, so that only a reclaim with a preemption can help
 * @param handle the handle of the pod's profile
 */
record Asker(PodInfo pod, QueuePod counted, QueueShare queue, boolean preemptible, boolean heldByOwnQueue, Handle handle) {
  boolean isResize() {
    return counted.placed();
  }

  /** Returns what the pod adds to its queues. A deferred resize is charged already. */
  QueueAmounts demand(SchedulerQueues queues, String node) {
    return isResize() ? QueueAmounts.ZERO : queues.planned().demandBesideWinners(counted, node);
  }

  boolean hasLowerPriorities(SchedulerQueues queues) {
    return queues.placed().hasBelow(queue.name(), queues.priority(pod));
  }

  VictimRules rules() {
    return handle.room().victimRules(EvictionCause.RECLAIM, pod);
  }
}
