package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.podgroup.PodGroups;
import io.berth.resize.plugins.internal.accounting.PlannedUsage;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.plugins.internal.search.WaitingJob;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pods that get room together or not at all: a single pod, the missing core of a gang or of one of its subgroups, or the missing members
 * of a PodGroup whose pods are placed one by one.
 *
 * @param members the pods that share the answer
 * @param core the members to find room for, in order
 * @param missing how many of the core need room
 * @param gang the group whose search must accept the result, or {@code null} if the pods are placed one by one
 */
record AskingJob(List<Asker> members, List<Asker> core, int missing, @Nullable PodGroupState gang) {
  /** Removes the first asker from the list, with the others of its job. */
  static AskingJob takeFirst(Deque<Asker> askers, SchedulerQueues queues, PodGroups groups) {
    Asker first = askers.element();
    if (!groups.canBePlacedAlone(first.pod())) {
      PodGroupState gang = requireNonNull(groups.of(first.pod()));
      Set<String> needed = uids(gang.neededWith(first.pod()));
      Set<String> together = gang.hasMinimum() ? needed : uids(gang.pending());
      List<Asker> members = take(askers, asker -> together.contains(asker.pod().uid()));
      return new AskingJob(members, members.stream().filter(member -> needed.contains(member.pod().uid())).toList(), needed.size(), gang);
    }
    Predicate<QueuePod> lacksRoom = pod -> !pod.placed() && !queues.planned().isReserved(pod);
    int missing = lacksRoom.test(first.counted()) ? missingMembers(first.counted(), queues) : 1;
    if (missing <= 1) {
      return new AskingJob(List.of(askers.remove()), List.of(first), 1, null);
    }
    Set<QueuePod> group = Set.copyOf(queues.accounting().members(first.counted()));
    List<Asker> members = take(askers, asker -> group.contains(asker.counted()) && lacksRoom.test(asker.counted()));
    return new AskingJob(members, members, missing, null);
  }

  private static List<Asker> take(Deque<Asker> askers, Predicate<Asker> isMember) {
    List<Asker> members = Stream.concat(Stream.of(askers.remove()), askers.stream().filter(isMember)).toList();
    askers.removeIf(isMember);
    return members;
  }

  private static Set<String> uids(List<PodInfo> pods) {
    return pods.stream().map(PodInfo::uid).collect(Collectors.toSet());
  }

  private static int missingMembers(QueuePod pod, SchedulerQueues queues) {
    int min = queues.accounting().minMember(pod);
    PlannedUsage planned = queues.planned();
    return min == 1 ? 1 : min - (int) queues.accounting().members(pod).stream()
        .filter(member -> member.placed() ? !planned.isLeaving(queues.info(member)) : planned.isReserved(member)).count();
  }

  /** Returns the member by whose queue and profile the job is judged. */
  Asker first() {
    return core.isEmpty() ? members.get(0) : core.get(0);
  }

  WaitingJob asWaiting() {
    List<PodInfo> pods = core.stream().map(Asker::pod).toList();
    return gang != null ? WaitingJob.ofGang(gang, pods, pods)
        : new WaitingJob("pod " + first().pod().key(), pods, pods.subList(0, missing), null);
  }

  boolean isSingle() {
    return gang == null && missing == 1;
  }

  /** Returns whether enough members wait. */
  boolean isComplete() {
    return missing > 0 && core.size() >= missing;
  }

  /** Returns what the missing members add to their queues. */
  QueueAmounts demand(SchedulerQueues queues) {
    return isSingle() ? first().demand(queues, "") : queues.demandOf(core.stream().limit(missing).map(Asker::pod).toList());
  }
}
