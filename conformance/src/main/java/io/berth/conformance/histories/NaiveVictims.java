package io.berth.conformance.histories;

import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The queues' rules about the victims of one request, for every cause, evaluated from scratch. The shares that a reclaim must also respect
 * are in {@link ReclaimChecks}.
 *
 * @param minRuntimes whether minimum run times are enforced, which takes fair share
 * @param wasVictim true of pods that the scheduler may already count as leaving
 * @param boundAt the time of each binding that a scheduler has made, by the pod's UID
 */
record NaiveVictims(
    NaiveQueues queues, Room room, boolean minRuntimes, Instant now, Predicate<Pod> wasVictim, Map<String, Instant> boundAt) {
  /** Returns why the victim must not be evicted for the winner, or {@code null}. */
  @Nullable String refusal(Pod winner, PodInfo victim) {
    Pod pod = victim.pod();
    EvictionCause cause = room.causeOf(victim);
    boolean preempts = cause != EvictionCause.RECLAIM && cause != EvictionCause.PLAN_MOVE;
    if (queues.isProtected(pod)) {
      return "it is not preemptible";
    } else if (preempts && !queues.mayPreempt(winner, pod)) {
      return "it belongs to another queue";
    } else if (preempts && !queues.queueOf(pod).isEmpty() && queues.priority(pod) >= queues.priority(winner)) {
      return "its priority is not lower";
    } else if (cause == EvictionCause.RECLAIM && queues.queueOf(pod).equals(queues.queueOf(winner))) {
      return "it belongs to the winner's queue";
    } else if (cause == EvictionCause.RECLAIM && PodStates.isSystemCritical(pod)) {
      return "it is system-critical";
    } else if (queues.group(pod) == null) {
      return null;
    }
    List<Pod> members = queues.members(pod);
    List<Pod> staying = members.stream().filter(member -> !room.evicts(member.getMetadata().getUid())).toList();
    int minimum = queues.minMember(pod);
    if (staying.size() >= minimum) {
      return null;
    } else if (minimum > 1 && cause == EvictionCause.PLAN_MOVE) {
      return "it is not beyond its group's minimum of " + minimum;
    } else if (!staying.stream().allMatch(wasVictim)) {
      return "its group keeps " + staying.size() + " of at least " + minimum + " members";
    }
    return preempts && minRuntimes && !PodStates.isSystemCritical(winner) && isTooYoung(members, pod) ? "its job is too young" : null;
  }

  /** A kubelet's clock does not decide. A pod that no scheduler has bound counts from its creation. */
  private boolean isTooYoung(List<Pod> members, Pod victim) {
    Instant latestStart = now.minus(queues.preemptMinRuntime(victim));
    return members.stream()
        .map(pod -> boundAt.getOrDefault(pod.getMetadata().getUid(), Instant.parse(pod.getMetadata().getCreationTimestamp())))
        .allMatch(start -> start.isAfter(latestStart));
  }
}
