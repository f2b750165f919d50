package io.berth.resize.plugins.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.disruption.internal.ShortcutCheck;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.queues.QueuePod;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The index of the {@link PendingJob} of each pending pod. A job is built when it is first needed after a change, also in a trial. */
public final class PendingJobs {
  private final Handle handle;
  private final SchedulerQueues queues;
  private final ShortcutCheck check;
  private final Map<String, Entry> byPodKey = new HashMap<>();
  private final Map<String, Set<String>> podKeysByClaim = new HashMap<>();

  /** The members of a gang share an entry. */
  private static final class Entry {
    final PendingJob job;
    final @Nullable PodGroupState group;
    final List<PodInfo> missingCore;
    boolean isOutdated;

    Entry(PendingJob job, @Nullable PodGroupState group) {
      this.job = job;
      this.group = group;
      this.missingCore = missingCoreOf(group);
    }

    @SuppressWarnings("ReferenceEquality") // a group returns the same list until it changes
    boolean isCurrent(@Nullable PodGroupState now) {
      return !isOutdated && group == now && missingCore == missingCoreOf(now);
    }
  }

  PendingJobs(Handle handle, SchedulerQueues queues) {
    this.handle = handle;
    this.queues = queues;
    this.check = ShortcutCheck.of(handle);
  }

  private static List<PodInfo> missingCoreOf(@Nullable PodGroupState group) {
    return group == null ? List.of() : group.missingCore();
  }

  /** Returns the pod's job, or {@code null} if the pod has a node or no queue. A spare member of a gang has the job of its core. */
  public @Nullable PendingJob of(PodInfo pod) {
    QueuePod counted = queues.counted(pod);
    if (counted == null || counted.placed()) {
      return null;
    }
    PodGroupState group = handle.podGroups().of(pod);
    Entry entry = byPodKey.get(pod.key());
    if (entry == null || !entry.isCurrent(group)) {
      entry = build(queues.info(counted), group);
      byPodKey.put(pod.key(), entry);
    } else if (check.isOn()) {
      PendingJob job = entry.job;
      check.expectSame("the job of pod " + pod.key(), job.toString(), () -> new PendingJob(job.core(), job.gang(), queues).toString());
    }
    return entry.job;
  }

  /** Returns whether a bound of the pod's queues can reject it in a cycle, although they have admitted its job at PreEnqueue. */
  public boolean mayMeetBoundInCycle(PodInfo pod) {
    PendingJob job = of(pod);
    return job == null || (job.mayTakeMore() && !queues.boundsOf(job.membership()).isEmpty());
  }

  private Entry build(PodInfo pod, @Nullable PodGroupState group) {
    List<PodInfo> core = handle.podGroups().canBePlacedAlone(pod) ? List.of() : missingCoreOf(group);
    if (core.isEmpty()) {
      return file(new PendingJob(List.of(pod), null, queues), group);
    }
    Entry ofCore = byPodKey.get(core.get(0).key());
    if (ofCore != null && ofCore.isCurrent(group) && ofCore.job.gang() != null) {
      return ofCore;
    }
    return file(new PendingJob(core, group, queues), group);
  }

  private Entry file(PendingJob job, @Nullable PodGroupState group) {
    var entry = new Entry(job, group);
    for (QueuePod member : job.core().stream().flatMap(pod -> Stream.ofNullable(queues.counted(pod))).toList()) {
      byPodKey.put(member.key(), entry);
      member.claims().forEach(claim -> podKeysByClaim.computeIfAbsent(claim, unused -> new HashSet<>()).add(member.key()));
    }
    return entry;
  }

  /** A claim that is allocated needs no more devices, although its charge may be the same. */
  void claimChanged(String key) {
    Stream.ofNullable(podKeysByClaim.remove(key)).flatMap(Set::stream).forEach(this::podChanged);
  }

  void podChanged(String key) {
    Entry entry = byPodKey.remove(key);
    if (entry != null) {
      entry.isOutdated = true;
    }
  }

  void allChanged() {
    byPodKey.clear();
    podKeysByClaim.clear();
  }
}
