package io.berth.resize.plugins;

import io.berth.framework.Handle;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.queues.QueuePod;

/**
 * A pending pod that asks for the room of other queues.
 *
 * @param handle the handle of the pod's profile
 */
record Asker(PodInfo pod, QueuePod counted, QueueShare queue, boolean preemptible, Handle handle) {
  VictimRules rules() {
    return handle.room().victimRules(EvictionCause.RECLAIM, pod);
  }
}
