package io.berth.queues.internal.reclaim;

import io.berth.queues.internal.fairshare.ReclaimCheck;
import io.berth.queues.internal.search.VictimSet;
import io.berth.resize.fairshare.QueueRank;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueUsage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The order in which queues give to one job. The job's own queue, placeholders and queues without a root come first, then the branches above
 * their share, and otherwise the queue that is last in the order of queues.
 *
 * <p>Queues are ranked anew after each victim. For example, two equal queues run four pods each on a node, and an owner needs the
 * room of four. They give in turn. If one gave three, it would be below its share, and would reclaim from the other.
 */
final class GiverOrder {
  private static final Comparator<Rank> GIVES_FIRST = Comparator.comparing((Rank rank) -> !ReclaimCheck.isOrphan(rank.queue))
      .thenComparing(rank -> !rank.queue.equals(ReclaimCheck.PLACEHOLDERS)).thenComparing(rank -> !rank.aboveShare)
      .thenComparing((a, b) -> Shares.comparePaths(b.path, a.path)).thenComparing(rank -> rank.queue.name());

  private final SharedFairShare shared;
  private final ReclaimableUnits givers;
  private final String own;
  private final ReclaimCheck check;
  private final Map<State, Rank> ranks = new HashMap<>();

  private record Rank(QueueShare queue, boolean aboveShare, List<QueueRank> path) {}

  /** A leaf with the amounts that each level of its path has given. */
  private record State(QueueShare queue, List<QueueAmounts> given) {}

  GiverOrder(SharedFairShare shared, ReclaimableUnits givers, String own, ReclaimCheck check) {
    this.shared = shared;
    this.givers = givers;
    this.own = own;
    this.check = check;
  }

  Comparator<String> after(VictimSet victims) {
    return (a, b) -> a.equals(b) || a.equals(own) || b.equals(own)
        ? Boolean.compare(b.equals(own), a.equals(own))
        : GIVES_FIRST.compare(rank(givers.shareOf(a), victims), rank(givers.shareOf(b), victims));
  }

  private Rank rank(QueueShare queue, VictimSet victims) {
    List<QueueAmounts> given = new ArrayList<>();
    queue.path().forEach(level -> given.add(victims.takenFrom(level.name())));
    return ranks.computeIfAbsent(new State(queue, given), _ -> {
      List<QueueRank> path = ReclaimCheck.isOrphan(queue) ? List.of()
          : shared.shares.rankPath(queue, ShareAmounts.ZERO,
              name -> shared.queues.planned().ofGiver(name).minus(QueueUsage.placed(victims.takenFrom(name), true)));
      ReclaimCheck after = check.withTaken(queue.path(), level -> ShareAmounts.of(victims.takenFrom(level.name())));
      return new Rank(queue, after.keepsShareWithout(queue, ShareAmounts.ZERO), path);
    });
  }
}
