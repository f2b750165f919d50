package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.objects.internal.PodVersions;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.room.RoomPrecedence;
import io.berth.services.internal.room.ShortcutCheck;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The index of the {@link PendingJob} of each pending pod. A job is built when it is first needed after a change, also in a trial. */
public final class PendingJobs {
  private final Handle handle;
  private final RoomPrecedence precedence;
  private final SchedulerQueues queues;
  private final ShortcutCheck check;
  private final SimilarJobs similar;
  private final Set<String> podKeys = new LinkedHashSet<>();
  private final Map<String, Entry> byPodKey = new HashMap<>();
  /** The jobs of gangs, by the keys of their cores. A last missing member has a job of its own beside that of the spares. */
  private final Map<String, Entry> byCoreKey = new HashMap<>();
  private final Map<String, Set<String>> podKeysByClaim = new HashMap<>();

  /** The members of a gang share an entry. */
  private static final class Entry {
    final PendingJob job;
    final List<PodInfo> missingCore;
    boolean isOutdated;

    /** The latest version of the first pod that is known to be like that of the job. */
    PodInfo first;

    Entry(PendingJob job) {
      this.job = job;
      this.missingCore = missingCoreOf(job.gang());
      this.first = job.core().get(0);
    }

    @SuppressWarnings("ReferenceEquality") // a group returns the same list until it changes
    boolean isCurrent(@Nullable PodGroupState gang) {
      return !isOutdated && job.gang() == gang && missingCore == missingCoreOf(gang);
    }

    /** The accounting reports no change that leaves a pod's charge the same, such as a new toleration. A gang notices those itself. */
    @SuppressWarnings("ReferenceEquality") // the same object need not be compared
    void noteVersion(PodInfo latest) {
      if (job.gang() == null && latest.pod() != first.pod()) {
        isOutdated |= !PodVersions.areScheduledAlike(first, latest);
        first = latest;
      }
    }
  }

  PendingJobs(Handle handle, ShortcutCheck check, RoomPrecedence precedence, SchedulerQueues queues) {
    this.handle = handle;
    this.precedence = precedence;
    this.queues = queues;
    this.check = check;
    this.similar = new SimilarJobs(handle, queues);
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
    PodInfo latest = queues.info(counted);
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), pod);
    Entry entry = byPodKey.get(pod.key());
    if (entry != null) {
      entry.noteVersion(latest);
    }
    if (entry == null || !entry.isCurrent(gang)) {
      entry = entryOf(latest, gang);
      byPodKey.put(pod.key(), entry);
    } else if (check.isOn()) {
      check.expectSame("the job of pod " + pod.key(), entry.job.toString(), () -> build(latest, gang).toString());
    }
    return entry.job;
  }

  public SimilarJobs similar() {
    return similar;
  }

  /** Returns the keys of all pending pods that queues count. The set is read live. */
  public Set<String> podKeys() {
    return Collections.unmodifiableSet(podKeys);
  }

  /**
   * Returns a value that is equal for pods whose searches for victims have the same result now. A pod without a job is like no other, and
   * so is a single pod for which a hold makes an exception, such as the one that has its turn.
   */
  public Object shapeOf(PodInfo pod) {
    PendingJob job = of(pod);
    if (job != null && job.gang() != null) {
      return job.shape();
    }
    Object admission = precedence.admissionOf(pod);
    return job == null || admission == null ? pod.uid() : List.of(job.shape(), admission);
  }

  /** Returns whether a bound of the pod's queues can reject it in a cycle, although they have admitted its job at PreEnqueue. */
  public boolean mayMeetBoundInCycle(PodInfo pod) {
    PendingJob job = of(pod);
    return job == null || (job.mayTakeMore() && !queues.boundsOf(job.membership()).isEmpty());
  }

  private Entry entryOf(PodInfo pod, @Nullable PodGroupState gang) {
    List<PodInfo> core = gang == null ? List.of() : gang.neededWith(pod);
    Entry ofCore = core.isEmpty() ? null : byCoreKey.get(core.get(0).key());
    return ofCore != null && ofCore.isCurrent(gang) ? ofCore : file(build(pod, gang));
  }

  private PendingJob build(PodInfo pod, @Nullable PodGroupState gang) {
    List<PodInfo> core = gang == null ? List.of() : gang.neededWith(pod);
    if (gang == null || core.isEmpty()) {
      return new PendingJob(List.of(pod), List.of(pod), gang, queues);
    }
    return new PendingJob(core, gang.hasMinimum() ? core : gang.pending(), gang, queues);
  }

  private Entry file(PendingJob job) {
    var entry = new Entry(job);
    for (QueuePod member : job.core().stream().flatMap(pod -> Stream.ofNullable(queues.counted(pod))).toList()) {
      if (job.gang() != null) {
        byCoreKey.put(member.key(), entry);
      }
      member.claims().forEach(claim -> podKeysByClaim.computeIfAbsent(claim, _ -> new HashSet<>()).add(member.key()));
    }
    return entry;
  }

  /** A claim that is allocated needs no more devices, although its charge may be the same. */
  void claimChanged(String key) {
    Stream.ofNullable(podKeysByClaim.remove(key)).flatMap(Set::stream).forEach(this::podChanged);
  }

  void podChanged(String key) {
    QueuePod pod = queues.accounting().pod(key);
    if (pod == null || pod.placed()) {
      podKeys.remove(key);
    } else {
      podKeys.add(key);
    }
    similar.podChanged(key, podKeys.contains(key));
    outdate(byPodKey.remove(key));
    outdate(byCoreKey.remove(key));
  }

  private static void outdate(@Nullable Entry entry) {
    if (entry != null) {
      entry.isOutdated = true;
    }
  }

  void allChanged() {
    byPodKey.clear();
    byCoreKey.clear();
    podKeysByClaim.clear();
  }
}
