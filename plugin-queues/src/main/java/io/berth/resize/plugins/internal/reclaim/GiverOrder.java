package io.berth.resize.plugins.internal.reclaim;

import static java.util.Objects.requireNonNull;

import io.berth.resize.fairshare.QueueRank;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueUsage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * The order in which queues give to one job. Placeholders and queues without a root come first, then the branches above their share, and
 * otherwise the queue that is last in the order of queues.
 *
 * <p>Queues are ranked anew after each victim. For example, two equal queues run four pods each on a node, and an owner needs the
 * room of four. They give in turn. If one gave three, it would be below its share, and would reclaim from the other.
 */
final class GiverOrder {
  private static final Comparator<Rank> GIVES_FIRST = Comparator.comparing((Rank rank) -> !ReclaimCheck.isOrphan(rank.queue))
      .thenComparing(rank -> !rank.queue.equals(ReclaimCheck.PLACEHOLDERS)).thenComparing(rank -> !rank.aboveShare)
      .thenComparing((a, b) -> Shares.comparePaths(b.path, a.path)).thenComparing(rank -> rank.queue.name());

  private final SharedFairShare shared;
  private final Map<String, QueueUsage> given = new HashMap<>();
  private ReclaimCheck check;

  private record Rank(QueueShare queue, boolean aboveShare, List<QueueRank> path) {}

  private GiverOrder(SharedFairShare shared, ReclaimCheck check) {
    this.shared = shared;
    this.check = check;
  }

  /** Numbers the queues as of the first victim. */
  static Map<QueueShare, Integer> ofQueues(List<QueueShare> queues, SharedFairShare shared, ReclaimCheck check) {
    var order = new GiverOrder(shared, check);
    var ranks = new PriorityQueue<>(GIVES_FIRST); // ties between queues need not be transitive, which a sort would refuse
    queues.forEach(queue -> ranks.add(order.rank(queue)));
    Map<QueueShare, Integer> numbers = new LinkedHashMap<>();
    while (!ranks.isEmpty()) {
      numbers.put(ranks.remove().queue, numbers.size());
    }
    return numbers;
  }

  /** Returns the pods in the order in which their queues give them up. The pods of one queue keep their order. */
  static List<Candidate> ofPods(List<Candidate> pods, SharedFairShare shared, ReclaimCheck check) {
    var order = new GiverOrder(shared, check);
    Map<QueueShare, Deque<Candidate>> rest = new LinkedHashMap<>();
    pods.forEach(pod -> rest.computeIfAbsent(pod.queue(), queue -> new ArrayDeque<>()).add(pod));
    List<Candidate> merged = new ArrayList<>();
    while (rest.size() > 1) {
      QueueShare giver = rest.keySet().stream().map(order::rank).min(GIVES_FIRST).orElseThrow().queue;
      Candidate victim = requireNonNull(rest.get(giver)).remove();
      rest.values().removeIf(Deque::isEmpty);
      merged.add(victim);
      order.take(victim);
    }
    rest.values().forEach(merged::addAll);
    return merged;
  }

  private Rank rank(QueueShare queue) {
    List<QueueRank> path = ReclaimCheck.isOrphan(queue) ? List.of()
        : shared.shares.rankPath(queue, ShareAmounts.ZERO,
            name -> shared.queues.planned().of(name).minus(given.getOrDefault(name, QueueUsage.ZERO)));
    return new Rank(queue, check.keepsShareWithout(queue, ShareAmounts.ZERO), path);
  }

  private void take(Candidate victim) {
    check = check.afterTaking(victim.queue(), ShareAmounts.of(victim.charge()));
    victim.queue().path().forEach(level -> given.merge(level.name(), QueueUsage.placed(victim.charge(), true), QueueUsage::plus));
  }
}
