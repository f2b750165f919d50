package io.berth.queues.internal.reclaim;

import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.queues.internal.reasons.Figures;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.NodePools;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides, for one round, whether a message may advise a higher quota. A quota lets a job reclaim what other queues have borrowed, and
 * nothing else. So it cannot help if no other queue borrows, or if the borrowed and the free amounts together are too small.
 *
 * <p>For example, two teams use their quotas of 8 GPUs on a cluster of 16. A quota of 12 for one of them starts no job. The amounts are
 * summed over the node pool, so the advice can still fail where they lie on the wrong nodes.
 */
final class QuotaAdvice {
  private final SharedFairShare shared;
  private final NodePools pools;
  private final Map<QueueShare, Reach> byLeaf = new HashMap<>();
  private final Map<Branches, BigDecimal> allocated = new HashMap<>();
  private final Map<Branches, BigDecimal> aboveQuotas = new HashMap<>();

  /** One resource of the children of a queue, in one node pool. All leaves below that queue share the sums. */
  private record Branches(String pool, String parent, QueueResource resource) {}

  /** The amounts that a leaf with an unlimited quota could get. */
  private record Reach(ShareAmounts free, ShareAmounts borrowed) {}

  QuotaAdvice(SharedFairShare shared) {
    this.shared = shared;
    pools = NodePools.of(shared.queues.accounting());
  }

  /** Returns the queues of the job's path whose quotas would have to rise, from its own up; none if that would not help. */
  List<String> quotasToRaise(QueueShare leaf, QueueAmounts demand) {
    Reach reach = byLeaf.computeIfAbsent(leaf,
        _ -> new Reach(ShareAmounts.of(resource -> free(leaf, resource)), ShareAmounts.of(resource -> borrowed(leaf, resource))));
    boolean hasVictims =
        shared.hasPlaceholders() || Stream.of(QueueResource.values()).anyMatch(resource -> reach.borrowed.get(resource).signum() > 0);
    QueueResource scarce = Figures.scarcest(demand);
    if (!hasVictims || reach.free.get(scarce).add(reach.borrowed.get(scarce)).compareTo(demand.get(scarce)) < 0) {
      return List.of();
    }
    return leaf.path().stream().filter(level -> isAboveQuotaWith(demand, level, usage(leaf, level))).map(QueueShare::name).toList();
  }

  private boolean isAboveQuotaWith(QueueAmounts demand, QueueShare queue, QueueUsage usage) {
    ShareAmounts job = shared.args.savesWork() ? ShareAmounts.of(demand) : ShareAmounts.ZERO; // only that policy ignores unset quotas
    return QuotaStanding.borrowedBy(queue.queue(), ShareAmounts.of(usage.allocated().plus(demand)), job) != null;
  }

  /** The room of placeholders and of the preemptible pods of deleted queues counts as free. */
  private BigDecimal free(QueueShare leaf, QueueResource resource) {
    BigDecimal used = allocated.computeIfAbsent(new Branches(pools.ofQueue(leaf.name()), "", resource),
        _ -> childrenOf("").map(root -> usage(leaf, root).allocated().get(resource)).reduce(BigDecimal.ZERO, BigDecimal::add));
    return shared.shares.totalOf(leaf).get(resource).subtract(used).max(BigDecimal.ZERO);
  }

  /** As in a reclaim, another branch gives only what it uses above the quota of its highest queue that the leaf does not share. */
  private BigDecimal borrowed(QueueShare leaf, QueueResource resource) {
    return leaf.path().stream().map(level -> borrowedBeside(level, leaf, resource)).reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  private BigDecimal borrowedBeside(QueueShare level, QueueShare leaf, QueueResource resource) {
    Function<QueueShare, BigDecimal> above = branch -> aboveQuota(branch, usage(leaf, branch), resource);
    BigDecimal ofAll = aboveQuotas.computeIfAbsent(new Branches(pools.ofQueue(leaf.name()), level.queue().parent(), resource),
        branches -> childrenOf(branches.parent).map(above).reduce(BigDecimal.ZERO, BigDecimal::add));
    return ofAll.subtract(above.apply(level)).max(BigDecimal.ZERO);
  }

  private static BigDecimal aboveQuota(QueueShare queue, QueueUsage usage, QueueResource resource) {
    BigDecimal quota = queue.queue().bound(Bound.QUOTA, resource);
    return quota == null
        ? BigDecimal.ZERO
        : usage.allocated().get(resource).subtract(quota.max(usage.allocatedNonPreemptible().get(resource))).max(BigDecimal.ZERO);
  }

  private Stream<QueueShare> childrenOf(String parent) {
    return shared.shares.byName().values().stream().filter(queue -> queue.queue().parent().equals(parent));
  }

  /** Returns a queue's usage in the node pool of the leaf. */
  private QueueUsage usage(QueueShare leaf, QueueShare queue) {
    return pools.partIn(pools.ofQueue(leaf.name()), queue.name(), shared.queues.planned()::of);
  }
}
