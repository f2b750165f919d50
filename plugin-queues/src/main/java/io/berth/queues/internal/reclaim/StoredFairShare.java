package io.berth.queues.internal.reclaim;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.state.ShortUids;
import io.berth.objects.internal.state.StoredParts.Snapshot;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.services.internal.ports.EngineView;
import io.berth.services.internal.room.Evictor;
import io.berth.services.internal.room.RoomControl;
import io.berth.services.internal.state.StoredState;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The parts of the {@link StoredState} that fair share has: the {@link UsageHistory} and the {@link ReplacedPods}. */
final class StoredFairShare {
  private final SharedFairShare shared;
  private final Handle handle;
  private final RoomControl room;
  private final EngineView engine;
  private List<UsageHistory.Stored> lastAllocations = List.of();

  StoredFairShare(SharedFairShare shared, Handle handle, RoomControl room, EngineView engine) {
    this.shared = shared;
    this.handle = handle;
    this.room = room;
    this.engine = engine;
  }

  /** The allocations come before the usage that they complete. The protections come last, because a change of the past usage ends them. */
  void addTo(StoredState state) {
    state.add("allocations", UsageHistory.Stored.class, () -> shared.shares.saveAllocations(handle.timers().now()),
        entries -> lastAllocations = entries);
    state.add(UsageHistory.PART, () -> shared.shares.saveUsage(handle.timers().now()), this::restoreUsage);
    state.add(ReplacedPods.StoredPast.PART, () -> Snapshot.of(shared.replaced.savePasts(handle.timers().now())), this::restorePasts);
    state.add(ReplacedPods.StoredProtections.PART, () -> shared.replaced.saveProtections(this::hashOfDemand),
        entries -> entries.forEach(this::restoreProtections));
  }

  private void restoreUsage(List<UsageHistory.Stored> steps) {
    if (!steps.isEmpty()) {
      shared.shares.restoreUsage(steps, lastAllocations, handle.timers().now());
      shared.divide(handle.timers().now());
    }
  }

  private void restorePasts(List<ReplacedPods.StoredPast> stored) {
    List<ReplacedPods.StoredPast> pasts = stored.stream().filter(entry -> entry.isPlausibleAt(handle.timers().now())).toList();
    List<PodInfo> pods = shared.stayingPods();
    List<PodInfo> victims = room.leavingPods().stream()
        .filter(pod -> Evictor.isMarked(pod) || shared.keepsAgeAfterNodeLoss(pod)).toList();
    shared.replaced.restorePasts(pasts, pods, victims, handle.timers().now());
    List<PodInfo> heirs = pods.stream().filter(pod -> pod.nodeName().isEmpty() && shared.replaced.inheritedTime(pod) != null)
        .sorted(Comparator.comparing(PodInfo::key)).toList();
    engine.agesChanged(heirs);
    handle.activator().activate(heirs); // a plugin that blocks a pod reads its age in PreEnqueue
  }

  private void restoreProtections(ReplacedPods.StoredProtections stored) {
    UnaryOperator<String> expanded = ShortUids.expanding(shared.stayingPods().stream().map(PodInfo::uid));
    shared.replaced.restoreProtections(stored.withUids(expanded), hashOfDemand().getAsInt());
  }

  /**
   * Returns a hash of the queues, the pools and the pods that is the same in each process. It shows a change between two leaders. They are
   * read now, and any thread may compute the hash.
   */
  private IntSupplier hashOfDemand() {
    Stream<String> queues =
        handle.lister(KaiQueue.KIND).list().stream().map(queue -> queue.getMetadata().getGeneration() + queue.getMetadata().getUid());
    Stream<String> pools = shared.total.byPool().entrySet().stream().map(pool -> pool.getKey() + numbers(pool.getValue()));
    int ofQueuesAndPools = Stream.concat(queues, pools).mapToInt(String::hashCode).sum();
    Snapshot<String> pods = Snapshot.deferring(shared.stayingPods().stream().map(this::demandOf));
    return () -> ofQueuesAndPools + pods.entries().stream().mapToInt(String::hashCode).sum();
  }

  private Supplier<String> demandOf(PodInfo pod) {
    QueuePod counted = shared.queues.counted(pod);
    if (counted == null) {
      return pod::uid;
    }
    Membership member = shared.queues.job(pod).membership();
    return () -> member.queue() + member.preemptible() + numbers(counted.requests()) + pod.schedulingGates() + pod.uid();
  }

  private static List<Double> numbers(QueueAmounts amounts) {
    return Stream.of(QueueResource.values()).map(resource -> amounts.get(resource).doubleValue()).toList();
  }
}
