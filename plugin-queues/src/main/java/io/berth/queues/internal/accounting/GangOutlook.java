package io.berth.queues.internal.accounting;

import io.berth.framework.Handle;
import io.berth.framework.Snapshot;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.nodes.NodeRemoval;
import io.berth.queues.internal.fairshare.QuotaStanding;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.services.internal.gangs.IndexedGroup;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Judges whether a running gang that loses nodes can be whole again. Valid for one decision. */
public final class GangOutlook {

  private final SchedulerQueues queues;
  private final Handle handle;
  private final IndexedGroup gang;
  private final Snapshot snapshot;
  private final Assumed assumed;

  /** The assumption about the unreachable nodes that are still {@linkplain NodeOutages away}. */
  public enum Assumed {
    NODES_RETURN, NODES_ARE_LOST
  }

  public GangOutlook(SchedulerQueues queues, Handle handle, IndexedGroup gang, Snapshot snapshot) {
    this(queues, handle, gang, snapshot, Assumed.NODES_RETURN);
  }

  public GangOutlook(SchedulerQueues queues, Handle handle, IndexedGroup gang, Snapshot snapshot, Assumed assumed) {
    this.assumed = assumed;
    this.queues = queues;
    this.handle = handle;
    this.gang = gang;
    this.snapshot = snapshot;
  }

  /**
   * Returns whether the gang has lost its work already: its living members are too few, it borrows and so cannot reclaim its quota, and no
   * room for the missing members is free, coming free, starting, or used by lower priorities of its queue.
   *
   * <p>For example, a borrower loses one of its three spot nodes in a full cluster. Its other members idle until they are evicted as stale.
   */
  public boolean isBeyondRepair(LongConsumer steps) {
    List<PodInfo> placed = gang.placed();
    List<PodInfo> lost = placed.stream().filter(this::isLost).toList();
    boolean isBelowMinimum = lost.isEmpty() ? gang.isBroken() && gang.isIncomplete() : !gang.hasMinimumWithout(this::isLost);
    if (!isBelowMinimum || !borrows(placed, lost) || gang.pending().stream().anyMatch(pod -> handle.room().reservationOf(pod) != null)) {
      return false;
    }
    Set<String> preemptible = queues.ranks().lowerInQueueOf(placed.get(0)).stream().map(PodInfo::uid).collect(Collectors.toSet());
    steps.accept(snapshot.nodes().size());
    return !hasPlacesWithout(lost, pod -> !queues.planned().isLeaving(pod) && !preemptible.contains(pod.uid()));
  }

  /** Returns whether the gang's replacements exist, a node is starting for one of them, and all have room without evictions. */
  public boolean awaitsStartingNodes() {
    List<PodInfo> placed = gang.placed();
    NodeInfo anchor = placed.isEmpty() || placed.stream().anyMatch(this::isLost) ? null : anchorAmong(placed);
    if (anchor == null) {
      return false;
    }
    var places = new MemberPlaces(queues, gang, anchor);
    return gang.missingCore().stream().anyMatch(member -> places.startingNodesFor(List.of(member), Set.of()) != null)
        && places.areEnoughFor(gang.missingCore(), snapshot.nodes(), pod -> !queues.planned().isLeaving(pod));
  }

  /** An autoscaler may give a removal up, but a cloud does not. */
  private boolean isLost(PodInfo member) {
    NodeInfo node = snapshot.node(member.nodeName());
    return (queues.lost().isDead(member)
        && (assumed == Assumed.NODES_ARE_LOST || queues.outages().endOfSilence(member.nodeName()).isEmpty()))
        || (node != null && !node.taints().isEmpty() && NodeRemoval.of(node.node()).orElse(null) == NodeRemoval.BY_CLOUD);
  }

  /** The gang counts with its replacements. Its team's lower priorities do not, since the gang could preempt them and then reclaim. */
  private boolean borrows(List<PodInfo> placed, List<PodInfo> lost) {
    PodInfo member = placed.get(0);
    QueueInfo queue = queues.accounting().tree().queue(queues.job(member).membership().queue());
    if (queue == null) {
      return false;
    }
    QueueAmounts lower = queues.placed().chargesBelow(queue.name(), queues.priority(member));
    List<PodInfo> stillCounted = lost.stream().filter(pod -> !queues.lost().isDead(pod)).toList();
    QueueAmounts added = demandOf(replacementsFor(lost, placed)).minus(demandOf(stillCounted));
    ShareAmounts used = ShareAmounts.of(queues.planned().ofGiver(queue.name()).allocated().plus(added).minus(lower));
    return QuotaStanding.borrowedBy(queue, used, used) != null;
  }

  private QueueAmounts demandOf(List<PodInfo> pods) {
    return pods.stream().map(pod -> queues.accounting().demand(QueuePod.of(pod), pod.nodeName()))
        .reduce(QueueAmounts.ZERO, QueueAmounts::plus);
  }

  /** Returns whether enough nodes remain to replace these members and the missing ones, if all other jobs made room. */
  public boolean hasEnoughNodesWithout(List<PodInfo> lost) {
    return hasPlacesWithout(lost, pod -> gang.equals(handle.podGroups().of(pod)) && !pod.terminating());
  }

  private boolean hasPlacesWithout(List<PodInfo> lost, Predicate<PodInfo> stays) {
    List<PodInfo> placed = gang.placed();
    NodeInfo anchor = anchorAmong(placed);
    return anchor == null || new MemberPlaces(queues, gang, anchor).areEnoughFor(replacementsFor(lost, placed), snapshot.nodes(), stays);
  }

  private @Nullable NodeInfo anchorAmong(List<PodInfo> placed) {
    PodInfo largest = Collections.max(placed, Comparator.comparingDouble(queues.gpus()::countOf));
    return Stream.concat(Stream.of(largest), placed.stream()).flatMap(pod -> Stream.ofNullable(snapshot.node(pod.nodeName())))
        .findFirst().orElse(null);
  }

  /** Returns a pod for each member that the minimum lacks. If one has gone without a trace, the smallest survivor stands in for it. */
  private List<PodInfo> replacementsFor(List<PodInfo> lost, List<PodInfo> placed) {
    int missing = Math.max(1, gang.root().minPods() - gang.root().count(gang::placedIn) + lost.size());
    PodInfo smallest = Collections.min(placed, Comparator.comparingDouble(queues.gpus()::countOf));
    return Stream.of(gang.missingCore(), lost, gang.leaving(), Collections.nCopies(missing, smallest)).flatMap(List::stream)
        .limit(Math.max(missing, gang.missingCore().size())).toList();
  }
}
