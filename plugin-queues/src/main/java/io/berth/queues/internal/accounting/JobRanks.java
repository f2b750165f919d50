package io.berth.queues.internal.accounting;

import io.berth.framework.disruption.VictimRank;
import io.berth.framework.model.PodInfo;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.room.ShortcutCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The ranks of pods as victims, which follow from the priorities and the leaders of their jobs. */
public final class JobRanks {
  private final SchedulerQueues queues;
  private final ShortcutCheck check;
  /** By the key of a PodGroup, until the group or one of its pods changes. */
  private final Map<String, Boolean> hasLeader = new HashMap<>();

  JobRanks(SchedulerQueues queues, ShortcutCheck check) {
    this.queues = queues;
    this.check = check;
  }

  /** Returns the priority of the pod's job. A pod without a queue, and a system-critical pod, keep their own. */
  public VictimRank of(PodInfo pod) {
    QueuePod counted = pod.isSystemCritical() ? null : queues.counted(pod);
    PodJob job = counted == null ? null : queues.accounting().job(counted);
    return job == null ? new VictimRank(pod.priority(), false) : new VictimRank(job.priority(), job.role() == PodJob.Role.LEADER);
  }

  /** Returns the placed, preemptible pods of the pod's queue that have a lower priority. */
  public List<PodInfo> lowerInQueueOf(PodInfo pod) {
    int priority = of(pod).priority();
    return queues.placed().below(queues.job(pod).membership().queue(), priority).map(queues::info)
        .filter(other -> of(other).priority() < priority).toList();
  }

  /** Returns whether the pod is in a PodGroup that has a minimum above 1, or a leader. */
  public boolean mayBeGroup(QueuePod pod, String namespace) {
    String group = queues.accounting().membership(pod).podGroup();
    if (group.isEmpty() || queues.accounting().minMember(pod) > 1) {
      return !group.isEmpty();
    }
    boolean known = hasLeader.computeIfAbsent(namespace + "/" + group, key -> hasLeader(pod));
    check.expectSame("that a PodGroup has a leader", known, () -> hasLeader(pod));
    return known;
  }

  private boolean hasLeader(QueuePod pod) {
    return queues.accounting().members(pod).stream().anyMatch(member -> queues.accounting().job(member).role() == PodJob.Role.LEADER);
  }

  void groupChanged(String group) {
    hasLeader.remove(group);
  }
}
