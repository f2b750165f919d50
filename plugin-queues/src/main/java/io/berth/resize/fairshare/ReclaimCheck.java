package io.berth.resize.fairshare;

import static java.util.Objects.requireNonNull;

import io.berth.resize.fairshare.internal.ShareExcess;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The conditions for one job to reclaim from other queues. A reclaim is allowed if there is no {@link #excess}, each victim
 * {@linkplain #mayTakeFrom may be taken} when its turn comes, and the result {@link #isBalanced}. Immutable; usage is read on demand.
 *
 * @hidden not API
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know the standard tag @hidden
public final class ReclaimCheck {
  /** Stands in for the queue of placeholders, from which every job that may reclaim may take. */
  public static final QueueShare PLACEHOLDERS = orphan("(none)");

  private final Job job;
  private final boolean priorityWithinQuota;
  private final BigDecimal saturationMultiplier;
  private final Map<QueueShare, ShareAmounts> taken;

  private record Job(
      QueueShare queue, ShareAmounts demand, boolean preemptible, Function<String, QueueUsage> usage,
      Function<String, QueueUsage> reserved, Predicate<QueueShare> donors) {}

  private ReclaimCheck(Job job, boolean priorityWithinQuota, BigDecimal saturationMultiplier, Map<QueueShare, ShareAmounts> taken) {
    this.job = job;
    this.priorityWithinQuota = priorityWithinQuota;
    this.saturationMultiplier = saturationMultiplier;
    this.taken = taken;
  }

  /** Returns the check for a pending job of a leaf queue, without victims. */
  public static ReclaimCheck of(QueueShare queue, ShareAmounts demand, boolean preemptible, Function<String, QueueUsage> usage) {
    return new ReclaimCheck(new Job(queue, demand, preemptible, usage, name -> QueueUsage.ZERO, any -> true), false, BigDecimal.ONE,
        Map.of());
  }

  /** Returns a stand-in for a queue that is gone or has no root. It has no share, so every job that may reclaim may take from it. */
  public static QueueShare orphan(String name) {
    return new QueueShare(QueueInfo.of(KaiQueue.of(name, name)), null, ShareAmounts.ZERO);
  }

  /** Returns whether the queue is such a stand-in: at the top, although it names a parent. */
  public static boolean isOrphan(QueueShare queue) {
    return queue.isTop() && !queue.queue().parent().isEmpty();
  }

  /** Returns a copy in which a branch within its quota may also take from any branch of lower priority. */
  public ReclaimCheck withPriorityWithinQuota(boolean enabled) {
    return new ReclaimCheck(job, enabled, saturationMultiplier, taken);
  }

  /** Returns a copy in which {@link #isBalanced} multiplies the reclaiming branch's saturation by a factor of at least 1. */
  public ReclaimCheck withSaturationMultiplier(BigDecimal factor) {
    return new ReclaimCheck(job, priorityWithinQuota, factor, taken);
  }

  /** Returns a copy that knows which part of the usage is only reserved. That part is no ground for evicting a running pod. */
  public ReclaimCheck withReserved(Function<String, QueueUsage> reserved) {
    var knowing = new Job(job.queue, job.demand, job.preemptible, job.usage, reserved, job.donors);
    return new ReclaimCheck(knowing, priorityWithinQuota, saturationMultiplier, taken);
  }

  /** Returns a copy that takes only from the leaf queues which pass this test, and from orphans. */
  public ReclaimCheck withDonors(Predicate<QueueShare> donors) {
    var confined = new Job(job.queue, job.demand, job.preemptible, job.usage, job.reserved, donors);
    return new ReclaimCheck(confined, priorityWithinQuota, saturationMultiplier, taken);
  }

  /** Returns a copy with one more victim of a leaf queue. */
  public ReclaimCheck afterTaking(QueueShare queue, ShareAmounts amounts) {
    Map<QueueShare, ShareAmounts> more = new HashMap<>(taken);
    queue.path().forEach(level -> more.merge(level, amounts, ShareAmounts::plus));
    return new ReclaimCheck(job, priorityWithinQuota, saturationMultiplier, more);
  }

  /** Returns the {@link #excess} in words, or {@code null}. */
  public @Nullable String entryRefusal() {
    ShareExcess excess = excess();
    return excess == null ? null : excess.toString();
  }

  /** Returns why the job may not reclaim at all, or {@code null}. */
  public @Nullable ShareExcess excess() {
    ShareExcess ofShare = excessIn(job.queue, allocated(job.queue), job.queue.fairShare(), false);
    return ofShare == null ? nonPreemptibleExcess() : ofShare;
  }

  private @Nullable ShareExcess nonPreemptibleExcess() {
    for (QueueShare level : job.preemptible ? List.<QueueShare>of() : job.queue.path()) {
      ShareExcess excess = excessIn(level, ShareAmounts.of(job.usage.apply(level.name()).allocatedNonPreemptible()), level.quota(), true);
      if (excess != null) {
        return excess;
      }
    }
    return null;
  }

  private @Nullable ShareExcess excessIn(QueueShare queue, ShareAmounts used, ShareAmounts bound, boolean nonPreemptible) {
    QueueResource over = used.plus(job.demand).excess(bound);
    return over == null ? null : new ShareExcess(queue.name(), over, used.get(over), job.demand.get(over), bound.get(over), nonPreemptible);
  }

  /** Returns whether the next victim may come from this leaf queue. */
  public boolean mayTakeFrom(QueueShare queue) {
    return ground(queue) != null;
  }

  /** Returns the rule that allows the next victim, in words. Requires {@link #mayTakeFrom}. */
  public String explainTakingFrom(QueueShare queue) {
    return requireNonNull(ground(queue), "no rule allows a victim of this queue").get();
  }

  private @Nullable Supplier<String> ground(QueueShare queue) {
    if (isOrphan(queue)) {
      return () -> queue.equals(PLACEHOLDERS)
          ? "it has a negative priority and no queue"
          : "queue " + queue.name() + " is gone or has no root";
    }
    QueueShare giver = queue.branchApartFrom(job.queue);
    QueueShare taker = job.queue.branchApartFrom(queue);
    if (giver == taker || !job.donors.test(queue)) {
      return null;
    }
    if (!running(giver).isWithin(giver.allocatable())) {
      return () -> describeExcess(giver, "share", giver.allocatable());
    }
    if (!allocated(taker).plus(job.demand).isWithin(taker.quota())) {
      return null;
    }
    if (!running(giver).isWithin(giver.quota())) {
      return () -> describeExcess(giver, "quota", giver.quota()) + ", and " + taker.name() + " stays within its own";
    }
    return priorityWithinQuota && taker.queue().priority() > giver.queue().priority()
        ? () -> "queue " + giver.name() + " has a lower priority than " + taker.name() + ", which stays within its quota"
        : null;
  }

  /**
   * Returns whether the job would only borrow what it takes from this leaf queue. It does not if its branch stays within its quotas. The
   * quota of the job's scarcest resource is enough if the other branch is above that quota. So a queue with a quota of GPUs and none of
   * CPUs does not borrow its own GPUs.
   */
  public boolean isLoanFrom(QueueShare queue) {
    QueueShare giver = isOrphan(queue) ? queue : queue.branchApartFrom(job.queue);
    QueueShare taker = isOrphan(queue) ? job.queue : job.queue.branchApartFrom(queue);
    ShareAmounts used = allocated(taker).plus(job.demand);
    QueueResource scarce = job.demand.excess(ShareAmounts.ZERO);
    boolean ownsScarce = scarce != null && !used.exceeds(taker.quota(), scarce)
        && (isOrphan(queue) || running(giver).exceeds(giver.quota(), scarce));
    return !ownsScarce && !used.isWithin(taker.quota());
  }

  /** Returns whether the leaf's branch keeps its share without these amounts, of a resource of which it has more now. */
  public boolean keepsShareWithout(QueueShare queue, ShareAmounts amounts) {
    if (isOrphan(queue)) {
      return true;
    }
    QueueShare giver = queue.branchApartFrom(job.queue);
    QueueResource over = running(giver).excess(giver.allocatable());
    return over != null && !giver.allocatable().exceeds(running(giver).minus(amounts), over);
  }

  private String describeExcess(QueueShare queue, String name, ShareAmounts bound) {
    QueueResource resource = requireNonNull(running(queue).excess(bound));
    return "queue " + queue.name() + " uses " + resource.format(running(queue).get(resource)) + ", over its " + resource + " " + name
        + " of " + resource.format(bound.get(resource));
  }

  /** Returns whether each branch of the job that ends above its fair share stays less saturated than the siblings that gave. */
  public boolean isBalanced() {
    for (QueueShare taker : job.queue.path()) {
      for (QueueShare giver : taken.keySet()) {
        if (giver.isSiblingOf(taker) && ShareAmounts.RESOURCES.stream().anyMatch(resource -> overtakes(taker, giver, resource))) {
          return false;
        }
      }
    }
    return nonPreemptibleExcess() == null;
  }

  private boolean overtakes(QueueShare taker, QueueShare giver, QueueResource resource) {
    ShareAmounts used = remaining(taker).plus(job.demand);
    boolean involved = job.demand.has(resource) || takenFrom(giver).has(resource);
    if (!involved || !used.exceeds(taker.fairShare(), resource) || !giver.fairShare().has(resource)) {
      return false;
    }
    BigDecimal takerSide = used.get(resource).multiply(saturationMultiplier).multiply(giver.fairShare().get(resource));
    return takerSide.compareTo(remaining(giver).get(resource).multiply(taker.fairShare().get(resource))) >= 0;
  }

  private ShareAmounts allocated(QueueShare queue) {
    return ShareAmounts.of(job.usage.apply(queue.name()).allocated());
  }

  private ShareAmounts takenFrom(QueueShare queue) {
    return taken.getOrDefault(queue, ShareAmounts.ZERO);
  }

  private ShareAmounts remaining(QueueShare queue) {
    return allocated(queue).minus(takenFrom(queue));
  }

  private ShareAmounts running(QueueShare queue) {
    return remaining(queue).minus(ShareAmounts.of(job.reserved.apply(queue.name()).allocated()));
  }
}
