package io.berth.resize.plugins.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.plugins.internal.accounting.PendingJob;
import io.berth.resize.plugins.internal.accounting.PlannedUsage;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.search.WaitingJob;
import io.berth.resize.queues.Hold;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of a job that ask for the room of other queues just now. They get it together or not at all. The job is a {@link PendingJob},
 * the missing members of a PodGroup whose pods are placed one by one, or a pod with a deferred resize.
 *
 * @param members the pods that share the answer
 * @param core the members to find room for, in order
 * @param missing how many of the core need room
 * @param gang the group whose search must accept the result, or {@code null} if the pods are placed one by one
 * @param counted the accounting's entry for the {@link #head}
 * @param heldByOwnQueue whether the limit of its own queue holds the job, so that only a reclaim with a preemption can help
 * @param handle the handle of the head's profile
 */
record AskingJob(List<PodInfo> members, List<PodInfo> core, int missing, @Nullable PodGroupState gang, QueuePod counted, QueueShare queue,
    boolean preemptible, boolean heldByOwnQueue, Handle handle) {

  /** Sorts pods into their jobs, in the order of each job's first pod. Leaves out those that {@linkplain #alone may not ask}. */
  static List<AskingJob> allOf(Stream<QueuePod> pods, SharedFairShare shared) {
    Map<List<Object>, List<AskingJob>> byJob = new LinkedHashMap<>();
    Map<Object, Integer> missingByGroup = new HashMap<>();
    for (AskingJob pod : pods.flatMap(counted -> alone(counted, shared).stream()).toList()) {
      byJob.computeIfAbsent(List.of(pod.queue, pod.keyOfJob(shared.queues, missingByGroup)), unused -> new ArrayList<>(1)).add(pod);
    }
    return byJob.values().stream().map(members -> together(members, shared.queues)).toList();
  }

  /** Returns a pod as if it were a job, unless it is leaving, or its own queue holds it and it cannot preempt there. */
  private static Optional<AskingJob> alone(QueuePod counted, SharedFairShare shared) {
    PodInfo pod = shared.queues.info(counted);
    Membership member = shared.queues.accounting().membership(counted);
    QueueShare queue = shared.shares.byName().get(member.queue());
    Handle profile = shared.profiles.get(pod.schedulerName());
    Hold hold = shared.limits.gangs().hold(pod, counted);
    boolean held = !counted.placed() && hold != null && hold.queue().equals(member.queue());
    return (held && !shared.limits.preemption().hasVictims(pod)) || queue == null || profile == null || pod.terminating()
        ? Optional.empty()
        : Optional.of(new AskingJob(List.of(pod), List.of(pod), 1, null, counted, queue, member.preemptible(), held, profile));
  }

  private Object keyOfJob(SchedulerQueues queues, Map<Object, Integer> missingByGroup) {
    PendingJob job = queues.pending().of(head());
    if (job != null && job.gang() != null) {
      return job;
    }
    Object group = List.of(head().namespace(), queues.accounting().membership(counted).podGroup());
    return isInLooseGroup(queues) && missingByGroup.computeIfAbsent(group, unused -> missingMembers(queues)) > 1 ? group : counted.uid();
  }

  /** Returns whether the pod lacks room, and has a PodGroup with a minimum although it is placed alone. */
  private boolean isInLooseGroup(SchedulerQueues queues) {
    return queues.accounting().minMember(counted) > 1 && !counted.placed() && !queues.planned().isReserved(counted);
  }

  private int missingMembers(SchedulerQueues queues) {
    PlannedUsage planned = queues.planned();
    return queues.accounting().minMember(counted) - (int) queues.accounting().members(counted).stream()
        .filter(member -> member.placed() ? !planned.isLeaving(queues.info(member)) : planned.isReserved(member)).count();
  }

  private static AskingJob together(List<AskingJob> pods, SchedulerQueues queues) {
    AskingJob first = pods.get(0);
    PendingJob job = queues.pending().of(first.head());
    PodGroupState gang = job == null ? null : job.gang();
    List<AskingJob> core = pods;
    int missing = 1;
    if (job != null && gang != null) {
      missing = job.isComplete() ? job.core().size() : 0;
      core = pods.stream().filter(pod -> job.isInCore(pod.head())).toList();
    } else if (first.isInLooseGroup(queues)) {
      missing = Math.max(1, first.missingMembers(queues));
    }
    AskingJob head = core.isEmpty() ? first : core.get(0);
    return new AskingJob(headsOf(pods), headsOf(core), missing, gang, head.counted, head.queue, head.preemptible, first.heldByOwnQueue,
        head.handle);
  }

  private static List<PodInfo> headsOf(List<AskingJob> pods) {
    return pods.stream().map(AskingJob::head).toList();
  }

  /** Returns the member by whose queue and profile the job is judged. */
  PodInfo head() {
    return core.isEmpty() ? members.get(0) : core.get(0);
  }

  WaitingJob asWaiting() {
    return gang != null ? WaitingJob.ofGang(gang, core, core) : new WaitingJob("pod " + head().key(), core, core.subList(0, missing), null);
  }

  boolean isSingle() {
    return gang == null && missing == 1;
  }

  boolean isResize() {
    return counted.placed();
  }

  /** Returns whether enough members wait. */
  boolean isComplete() {
    return missing > 0 && core.size() >= missing;
  }

  /** Returns what the missing members add to their queues. */
  QueueAmounts demand(SchedulerQueues queues) {
    return isSingle() ? demandOfHead(queues, "") : queues.demandOf(core.stream().limit(missing).toList());
  }

  /** Returns what the head adds to its queues on a node. A deferred resize is charged already. */
  QueueAmounts demandOfHead(SchedulerQueues queues, String node) {
    return isResize() ? QueueAmounts.ZERO : queues.planned().demandBesideWinners(counted, node);
  }

  boolean hasLowerPriorities(SchedulerQueues queues) {
    return queues.placed().hasBelow(queue.name(), queues.priority(head()));
  }

  VictimRules rulesOf(PodInfo member) {
    return handle.room().victimRules(EvictionCause.RECLAIM, member);
  }
}
