package io.berth.queues.internal.reclaim;

import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.QueuePod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The PodGroups whose pods are placed one by one, since no plugin makes them gangs. Each is counted once, so this is valid for one decision. */
final class LooseGroups {
  private final SchedulerQueues queues;
  private final Map<Object, Integer> missing = new HashMap<>();

  LooseGroups(SchedulerQueues queues) {
    this.queues = queues;
  }

  Object keyOf(QueuePod pod) {
    return List.of(queues.info(pod).namespace(), queues.accounting().membership(pod).podGroup());
  }

  /** Returns how many pods need room together with this one, itself included. */
  int missingWith(QueuePod pod) {
    int min = queues.accounting().minMember(pod);
    if (min <= 1 || pod.placed() || queues.planned().isReserved(pod)) {
      return 1;
    }
    return missing.computeIfAbsent(keyOf(pod),
        _ -> Math.max(1, min - (int) queues.accounting().members(pod).stream().filter(this::hasRoom).count()));
  }

  private boolean hasRoom(QueuePod member) {
    return member.placed() ? !queues.planned().isLeaving(queues.info(member)) : queues.planned().isReserved(member);
  }
}
