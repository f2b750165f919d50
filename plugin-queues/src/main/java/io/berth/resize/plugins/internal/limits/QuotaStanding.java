package io.berth.resize.plugins.internal.limits;

import static java.util.Objects.requireNonNull;

import io.berth.framework.disruption.internal.JobRoom;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.plugins.internal.accounting.SchedulerQueues;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.NodePools;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the queues of a job stand to their quotas once it runs, by their usage in its node pool.
 *
 * @param path the job's queue and its ancestors
 * @param above those of them that are then above their quotas
 * @param borrowing the same, but for a job with GPUs without the quotas of 0 for CPU and memory, which queues of GPUs often leave unset
 */
public record QuotaStanding(List<String> path, Set<String> above, Set<String> borrowing) {
  public static final QuotaStanding WITHOUT_QUEUE = new QuotaStanding(List.of(), Set.of(), Set.of());

  /** Returns the standing with the pod and the missing core of its gang. Members that a trial has placed count once. */
  static QuotaStanding of(PodInfo pod, @Nullable PodGroupState group, SchedulerQueues queues) {
    Stream<PodInfo> siblings = Stream.ofNullable(group).flatMap(gang -> gang.neededWith(pod).stream());
    QueueAmounts demand =
        queues.demandOf(Stream.concat(Stream.of(pod), siblings.filter(other -> !other.uid().equals(pod.uid()))).toList());
    return of(pod, demand, queues);
  }

  /** Returns the standing with the pods that a hold keeps room for. */
  public static QuotaStanding of(JobRoom hold, SchedulerQueues queues) {
    PodInfo first = hold.arriving().get(0).pod();
    return of(first, queues.jobRoom().demandOf(hold, queues.job(first).membership().queue()), queues);
  }

  private static QuotaStanding of(PodInfo pod, QueueAmounts demand, SchedulerQueues queues) {
    String leaf = queues.job(pod).membership().queue();
    NodePools pools = NodePools.of(queues.accounting());
    Set<String> above = new HashSet<>();
    Set<String> borrowing = new HashSet<>();
    for (QueueInfo queue : queues.accounting().tree().path(leaf)) {
      QueueAmounts used = pools.partIn(pools.ofQueue(leaf), queue.name(), queues.planned()::of).allocated().plus(demand);
      for (QueueResource resource : QueueResource.values()) {
        if (Gangs.isAboveQuota(queue, resource, used.get(resource))) {
          above.add(queue.name());
          if (resource == QueueResource.GPU || demand.get(QueueResource.GPU).signum() == 0
              || requireNonNull(queue.bound(Bound.QUOTA, resource)).signum() != 0) {
            borrowing.add(queue.name());
          }
        }
      }
    }
    return new QuotaStanding(queues.pathOf(pod).toList(), above, borrowing);
  }

  /**
   * Returns whether this job stays within its quota and the other does not. Only the queues that they do not share count: either the
   * highest of each, as in a reclaim, or all of this job's against any of the other's.
   */
  public boolean isOwnerAgainst(QuotaStanding other) {
    return isOwnerAgainst(other, above, other.above) || isOwnerAgainst(other, borrowing, other.borrowing);
  }

  private boolean isOwnerAgainst(QuotaStanding other, Set<String> myAbove, Set<String> theirAbove) {
    List<String> mine = apartFrom(other);
    List<String> theirs = other.apartFrom(this);
    if (mine.isEmpty() || theirs.isEmpty() || myAbove.contains(mine.get(mine.size() - 1))) {
      return false;
    }
    return theirAbove.contains(theirs.get(theirs.size() - 1))
        || (Collections.disjoint(mine, myAbove) && !Collections.disjoint(theirs, theirAbove));
  }

  private List<String> apartFrom(QuotaStanding other) {
    return path.stream().filter(queue -> !other.path.contains(queue)).toList();
  }
}
