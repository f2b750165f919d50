package io.berth.queues.internal.fairshare;

import static java.util.Objects.requireNonNull;

import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The standing of a whole job to the quotas of its queues, at each level of the tree, in its node pool. This is the one definition of
 * "within its quota": reclaim, preemption, turns and the order of queues all ask it.
 *
 * <p>Queues of GPUs often leave their quotas of CPU and memory unset, which reads as 0. For example, a queue has a quota of 8 GPUs and of 0
 * CPUs. With a job of 8 GPUs it is <em>above</em> its quota, as KAI counts, but it does not <em>borrow</em>. With a job that has only CPUs,
 * it is both.
 *
 * @param path the job's queue and its ancestors
 * @param above those of them that are above their quotas once the job runs
 * @param borrowing those of them that borrow then
 */
public record QuotaStanding(List<String> path, Set<String> above, Set<String> borrowing) {
  public static final QuotaStanding WITHOUT_QUEUE = new QuotaStanding(List.of(), Set.of(), Set.of());

  /** The name that stands for the queue of the pods which borrow GPUs without one. No Queue can have it. */
  public static final String UNLABELLED = "(no queue)";
  /** The standing of such a pod: that of a top-level queue without a quota. */
  public static final QuotaStanding OF_UNLABELLED = new QuotaStanding(List.of(UNLABELLED), Set.of(UNLABELLED), Set.of(UNLABELLED));

  private static final List<QueueResource> SCARCEST_FIRST = List.of(QueueResource.GPU, QueueResource.CPU, QueueResource.MEMORY);

  /**
   * Returns the standing of a job.
   *
   * @param used returns the usage of a queue with the job
   */
  public static QuotaStanding of(List<QueueInfo> path, Function<String, ShareAmounts> used, ShareAmounts job) {
    Set<String> above = new HashSet<>();
    Set<String> borrowing = new HashSet<>();
    for (QueueInfo queue : path) {
      ShareAmounts amounts = used.apply(queue.name());
      if (borrowedBy(queue, amounts, ShareAmounts.ZERO) != null) {
        above.add(queue.name());
      }
      if (borrowedBy(queue, amounts, job) != null) {
        borrowing.add(queue.name());
      }
    }
    return new QuotaStanding(path.stream().map(QueueInfo::name).toList(), above, borrowing);
  }

  /** Returns the scarcest resource that a queue with this usage borrows, by the quotas that count for the job; or {@code null}. */
  public static @Nullable QueueResource borrowedBy(QueueInfo queue, ShareAmounts used, ShareAmounts job) {
    for (QueueResource resource : SCARCEST_FIRST) {
      if (isAbove(queue, resource, used.get(resource)) && counts(queue, resource, job)) {
        return resource;
      }
    }
    return null;
  }

  public static boolean isAbove(QueueInfo queue, QueueResource resource, BigDecimal used) {
    BigDecimal quota = queue.bound(Bound.QUOTA, resource);
    return quota != null && used.compareTo(quota.max(BigDecimal.ZERO)) > 0;
  }

  /** Returns the amounts of the resources whose quotas count for the job. */
  public static ShareAmounts counted(QueueInfo queue, ShareAmounts amounts, ShareAmounts job) {
    return ShareAmounts.of(resource -> counts(queue, resource, job) ? amounts.get(resource) : BigDecimal.ZERO);
  }

  private static boolean counts(QueueInfo queue, QueueResource resource, ShareAmounts job) {
    BigDecimal quota = queue.bound(Bound.QUOTA, resource);
    return resource == QueueResource.GPU || quota == null || quota.signum() != 0 || job.get(QueueResource.GPU).signum() == 0;
  }

  /** Returns whether the job has a queue, and stays within the quota of that queue. */
  public boolean isWithinOwnQuota() {
    return !path.isEmpty() && !borrowing.contains(path.get(0));
  }

  /** Divides jobs into ranks. Each rank has the jobs against which no remaining job is an {@linkplain #isOwnerAgainst owner}. */
  public static <J> List<List<J>> ownersFirst(List<J> jobs, Function<J, QuotaStanding> standingOf) {
    Map<QuotaStanding, List<J>> left = jobs.stream().collect(Collectors.groupingBy(standingOf, LinkedHashMap::new, Collectors.toList()));
    List<List<J>> ranks = new ArrayList<>();
    while (!left.isEmpty()) {
      List<QuotaStanding> all = List.copyOf(left.keySet());
      List<QuotaStanding> first = all.stream().filter(own -> all.stream().noneMatch(other -> other.isOwnerAgainst(own))).toList();
      List<J> rank = new ArrayList<>();
      (first.isEmpty() ? all : first).forEach(standing -> rank.addAll(requireNonNull(left.remove(standing))));
      ranks.add(rank);
    }
    return ranks;
  }

  /** Returns whether the job stays within the quota of at least one of its queues. */
  public boolean ownsAnyLevel() {
    return borrowing.size() < path.size();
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
