package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;

/** A placed, preemptible pod with its queue and the effective requests that it is charged. */
record Candidate(PodInfo pod, QueuePod counted, QueueShare queue, QueueAmounts charge) {
  boolean isPlaceholder() {
    return queue.equals(ReclaimCheck.PLACEHOLDERS);
  }
}
