package io.berth.queues.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.SchedulerQueues;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.NodePools;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The pods that run outside the node pool of their queue, as after a change of labels. Their room counts for their own pool's total until
 * they end, so that no queue is above its share, or has a share that it cannot get, only because of where a pod runs.
 *
 * <p>If their queue borrows, the owners of quotas in the node's pool can reclaim them. The CPUs and memory that come with borrowed GPUs
 * stay in that pool's total, or an owner would lack a share of them.
 */
final class StrayPods {
  private final Handle handle;
  private final QueueAccounting accounting;
  private final NodePools pools;
  private final Set<String> keys = new HashSet<>();
  /** By pool, the borrowing leaves of other pools that run preemptible pods there, as of the last division. */
  private final Map<String, Set<String>> visitors = new HashMap<>();
  private boolean poolsChanged;

  StrayPods(Handle handle, SchedulerQueues queues) {
    this.handle = handle;
    this.accounting = queues.accounting();
    this.pools = NodePools.of(accounting);
  }

  /** Notes that a node or a queue may be in another pool. */
  void poolsChanged() {
    poolsChanged = true;
  }

  void podChanged(String key) {
    QueuePod pod = pools.named().isEmpty() ? null : accounting.pod(key);
    if (pod != null && ownPoolIfStray(pod) != null) {
      keys.add(key);
    } else {
      keys.remove(key);
    }
  }

  /** Moves the room of these pods between the totals of pools, if their nodes are part of a total. */
  void correct(Map<String, QueueAmounts> totals, Predicate<String> isCounted) {
    if (poolsChanged) {
      poolsChanged = false;
      keys.clear();
      if (!pools.named().isEmpty()) {
        handle.planning().currentSnapshot().nodes().forEach(node -> node.pods().forEach(pod -> podChanged(pod.key())));
      }
    }
    visitors.clear();
    for (String key : keys) {
      QueuePod pod = accounting.pod(key);
      String own = pod == null ? null : ownPoolIfStray(pod);
      if (pod != null && own != null && isCounted.test(pod.node())) {
        QueueAmounts room = accounting.demand(pod, pod.node());
        totals.merge(own, room, QueueAmounts::plus);
        Membership member = accounting.membership(pod);
        QueueResource borrowed = member.preemptible() ? borrowedBy(member.queue()) : null;
        if (borrowed != null) {
          visitors.computeIfAbsent(pools.ofNode(pod.node()), pool -> new HashSet<>()).add(member.queue());
        }
        QueueAmounts taken = borrowed == QueueResource.GPU ? QueueAmounts.ZERO.plusGpus(room.get(borrowed)) : room;
        totals.merge(pools.ofNode(pod.node()), QueueAmounts.ZERO.minus(taken), QueueAmounts::plus);
      }
    }
  }

  private @Nullable QueueResource borrowedBy(String leaf) {
    ShareAmounts used = ShareAmounts.of(accounting.tree().usage(leaf).allocated());
    return QuotaStanding.borrowedBy(requireNonNull(accounting.tree().queue(leaf)), used, used);
  }

  /** Returns a test for the leaves of other pools from which this leaf may reclaim. */
  Predicate<QueueShare> visitorsOf(QueueShare leaf) {
    Set<String> names = visitors.isEmpty() ? Set.of() : visitors.getOrDefault(pools.ofQueue(leaf.name()), Set.of());
    return other -> names.contains(other.name());
  }

  boolean runsInPoolOf(QueueShare leaf, PodInfo pod) {
    return pools.ofNode(pod.nodeName()).equals(pools.ofQueue(leaf.name()));
  }

  /** Any queue may reclaim the preemptible pods of a queue that is gone or has no root. Its other pods reduce the default pool. */
  private @Nullable String ownPoolIfStray(QueuePod pod) {
    Membership member = accounting.membership(pod);
    boolean orphan = accounting.tree().defect(member.queue()) != null;
    if (!pod.placed() || member.queue().isEmpty() || (orphan && member.preemptible())) {
      return null;
    }
    String own = orphan ? NodePools.DEFAULT : pools.ofQueue(member.queue());
    return own.equals(pools.ofNode(pod.node())) ? null : own;
  }
}
