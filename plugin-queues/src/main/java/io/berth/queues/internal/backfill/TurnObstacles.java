package io.berth.queues.internal.backfill;

import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.queues.internal.emptycluster.EmptyCluster;
import io.berth.queues.internal.emptycluster.Verdict;
import io.berth.queues.internal.search.StepBudget;
import io.berth.queues.internal.search.WaitingJob;
import io.berth.services.internal.base.LivePods;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.ports.PodAges;
import io.berth.services.internal.waiting.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the reasons for {@link NoTurn}, and notices when they change. For example, a notebook keeps a job from the only large node. The
 * job's pause ends when a pod that was not expected to end leaves a node which the job may use.
 */
final class TurnObstacles {
  private final Handle handle;
  private final Supplier<DeviceRules> deviceRules;
  private final PodAges ages;
  private final BackfillQueueView queues;
  private final EmptyCluster emptyCluster;
  private final Duration holdAfter;
  private final Map<NodeNeeds, Watch> watches = new HashMap<>();

  private static final class Watch {
    boolean hasMoreRoom;
  }

  TurnObstacles(Handle handle, Supplier<DeviceRules> deviceRules, PodAges ages, BackfillQueueView queues, Duration holdAfter) {
    this.handle = handle;
    this.deviceRules = deviceRules;
    this.ages = ages;
    this.queues = queues;
    this.holdAfter = holdAfter;
    emptyCluster = EmptyCluster.of(handle);
  }

  /** Returns a reason that needs no search: the job is hopeless, has held room, has no known size, or would take others' shares. */
  @Nullable NoTurn beforeSearch(WaitingJob job) {
    Predicate<PodInfo> maySearch =
        head -> !emptyCluster.isHopeless(head) && !queues.awaitsPredecessor(head) && queues.leavesOthersTheirShares(head)
            && !deviceRules.get().isJobSizedByNode(head);
    return maySearch.test(job.head()) ? null : NoTurn.until(ofLatest(job.head(), maySearch));
  }

  /** Returns the reason of a search that has found no room. A doubt may end without a change of nodes, as when a claim is created. */
  NoTurn noRoom(WaitingJob job) {
    List<Watch> own =
        job.core().stream().map(NodeNeeds::of).distinct().map(needs -> watches.computeIfAbsent(needs, any -> new Watch())).toList();
    Predicate<PodInfo> fits = head -> emptyCluster.ofJob(head) instanceof Verdict.Fits;
    BooleanSupplier doubtHasEnded = fits.test(job.head()) ? () -> false : ofLatest(job.head(), fits);
    return NoTurn.until(() -> own.stream().anyMatch(watch -> watch.hasMoreRoom) || doubtHasEnded.getAsBoolean());
  }

  /**
   * Returns a reason if a job of another queue, which has waited long enough for a turn itself, would reclaim the turn's room at once.
   *
   * @param among a test of that job, both now and when the turn's job has started
   */
  @Nullable NoTurn waitingOwner(Turn turn, Predicate<PodInfo> among, StepBudget steps) {
    Instant due = handle.timers().now().minus(holdAfter);
    Predicate<PodInfo> hasWaited = owner -> !ages.since(owner).isAfter(due);
    PodInfo head = turn.placed().get(0).withNodeName("");
    return queues.firstToReclaim(turn.placed(), turn.awaited(), hasWaited.and(among), steps)
        .map(owner -> new NoTurn(Refusal.NOT_NEEDED, () -> !queues.mayReclaim(owner, head), true)).orElse(null);
  }

  /** The test also passes once the pod is gone, since its equals may be paused with it. */
  private BooleanSupplier ofLatest(PodInfo pod, Predicate<PodInfo> test) {
    return () -> Stream.ofNullable(LivePods.latest(handle, pod)).allMatch(test);
  }

  /** Must be called when a pod gives up room that searches could not count on. */
  void roomReleased(PodInfo pod, String nodeName) {
    NodeInfo node = watches.isEmpty() ? null : handle.snapshot().node(nodeName);
    if (node != null) {
      moreRoomFor(needs -> needs.areAllowedOn(node, handle.featureGates())
          && needs.resources().stream()
              .allMatch(name -> node.allocatable(name) > 0 || pod.resources().onNode().get(name) > 0 || queues.hasGpusAs(name, node)));
    }
  }

  /** Must be called when a node or a queue has changed. */
  void allChanged() {
    moreRoomFor(needs -> true);
  }

  private void moreRoomFor(Predicate<NodeNeeds> concerned) {
    watches.forEach((needs, watch) -> watch.hasMoreRoom = concerned.test(needs));
    watches.values().removeIf(watch -> watch.hasMoreRoom);
  }
}
