package io.berth.services.internal.counted;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.FailureSigner;
import io.berth.services.internal.base.TwoPartSignature;
import io.berth.services.internal.room.HeldAmounts;
import io.berth.services.internal.room.JobRoom;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A counted resource whose pools several nodes share.
 *
 * <p>The {@link PoolUse} shows bindings, deletions and the steps of trials. PreFilter adds what is held for nominated pods and for the
 * {@linkplain HeldAmounts holds of jobs}, because the scheduler counts those only on their own nodes. It notes each pool that has too
 * little. Filter rejects the nodes of such a pool, until a dry run of preemption has removed enough pods.
 */
abstract sealed class SharedCount extends Count implements PreFilterExtensions, NominationExtensions, HeldAmounts.Counter, FailureSigner
    permits ClusterCount, DomainCount {
  final PoolUse use;
  final StateKey.Immutable<DryRun> dryRunKey;
  private final SchedulerServices services;
  /** By UID, oldest first. Each pod names the node to which it is nominated. */
  private final Map<String, PodInfo> nominated;

  /** The nominated pods of each resource. All profiles share them, since a plugin is called only for the pods of its own. */
  private record Nominated(Map<String, Map<String, PodInfo>> byResource) {}

  /**
   * The pools that have too little for a pod.
   *
   * @param closed the pools in which no eviction helps, each with the reason
   * @param removed the amounts of the pods that are supposed to be gone, by UID
   */
  record DryRun(Map<String, Shortage> shortages, Map<String, Status> closed, Map<String, Map<String, Long>> removed) {}

  /** The pods of one request for room or one hold, each with its node, and the pods that leave for them. */
  private record Winners(List<PodInfo> pods, List<PodInfo> victims) {}

  SharedCount(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs,
      BiFunction<String, Map<String, Long>, Map<String, Long>> poolsOnNode) {
    super(handle, name, needs);
    this.use = new PoolUse(this.needs, objects, poolsOnNode);
    this.dryRunKey = StateKey.ofImmutable(name);
    this.services = SchedulerServices.of(handle);
    this.nominated = handle.shared(Nominated.class, () -> new Nominated(new HashMap<>())).byResource()
        .computeIfAbsent(name, _ -> new LinkedHashMap<>());
    services.held.amounts().addCounter(this);
  }

  /** Returns whether the present trial asks what else a job lacks. */
  final boolean isIgnored() {
    return services.held.view().assumes(Assumption.NO_SHARED_COUNTS);
  }

  /** Returns the amounts that the pod must leave alone, by pool: those of nominated pods, and then those of jobs' holds. */
  final Map<String, List<Shortage.Hold>> holdsAgainst(PodInfo pod) {
    Map<String, List<Shortage.Hold>> byPool = new HashMap<>();
    if (!isAboutEmptyCluster()) {
      nominatedBefore(pod).forEach(winners -> addHolds(winners, byPool));
      services.held.amounts().against(pod).forEach(hold -> addHolds(winnersOf(hold), byPool));
    }
    return byPool;
  }

  private Winners winnersOf(JobRoom hold) {
    if (hold.reason() != JobRoom.Reason.TURN) { // each lost pod stands in for its replacement
      return new Winners(hold.view().awaited(), List.of());
    }
    List<PodInfo> pods = hold.arriving().stream().filter(place -> !place.standIn() && !nominated.containsKey(place.pod().uid()))
        .map(place -> latest(place.pod()).withNodeName(place.node())).filter(this::awaitsAmount).toList();
    return new Winners(pods, Stream.concat(hold.view().awaited().stream(), services.unreleased.all().stream()).toList());
  }

  /** An amount that a pod or its objects still have is in use, and so need not be held. */
  private void addHolds(Winners winners, Map<String, List<Shortage.Hold>> byPool) {
    Map<String, Long> lacking = new HashMap<>();
    for (PodInfo winner : winners.pods) {
      use.poolsOf(winner.nodeName(), needs.counted(winner))
          .forEach((pool, need) -> lacking.merge(pool, Math.max(0, need - amountOf(winner.uid(), pool)), Long::sum));
    }
    Map<String, List<String>> victims = new HashMap<>();
    for (PodInfo victim : winners.victims) {
      use.of(victim.uid()).keySet().forEach(pool -> victims.computeIfAbsent(pool, _ -> new ArrayList<>()).add(victim.uid()));
    }
    lacking.values().removeIf(amount -> amount == 0);
    lacking.forEach((pool, amount) -> byPool.computeIfAbsent(pool, _ -> new ArrayList<>())
        .add(new Shortage.Hold(amount, victims.getOrDefault(pool, List.of()))));
  }

  /** As with room on nodes, the pods of the pod's own request do not count. */
  private List<Winners> nominatedBefore(PodInfo pod) {
    if (nominated.isEmpty()) {
      return List.of();
    }
    Reservation own = handle.room().reservationOf(pod);
    Map<Object, Winners> byRequest = new LinkedHashMap<>();
    for (PodInfo known : nominated.values()) {
      PodInfo other = latest(known);
      if (!awaitsAmount(other) || !handle.room().isHeldAgainst(other, pod)) {
        continue;
      }
      PodInfo placed = other.withNodeName(known.nodeName());
      Reservation request = handle.room().reservationOf(other);
      if (request == null) {
        byRequest.put(other.uid(), new Winners(List.of(placed), List.of()));
      } else if (!request.equals(own)) {
        byRequest.computeIfAbsent(request, _ -> new Winners(new ArrayList<>(), victimsOf(request.request()))).pods.add(placed);
      }
    }
    return List.copyOf(byRequest.values());
  }

  /** A pod that a trial has placed is counted already. */
  private boolean awaitsAmount(PodInfo pod) {
    return needs.nodeOf(pod.uid()).isEmpty() && !needs.counted(pod).isEmpty();
  }

  /** A nomination or a turn is not repeated when its pod changes. */
  private PodInfo latest(PodInfo pod) {
    PodInfo now = handle.pod(pod.key());
    return now != null && now.uid().equals(pod.uid()) ? now : pod;
  }

  private static List<PodInfo> victimsOf(RoomRequest request) {
    return Stream.concat(request.victims().stream().map(RoomRequest.Victim::pod), request.awaited().stream()).toList();
  }

  /** Returns the balance of a pool if it has too little for the pod, or else {@code null}. */
  final @Nullable Shortage shortage(PodInfo pod, String pool, long need, long capacity, List<Shortage.Hold> holds) {
    boolean isEmpty = isAboutEmptyCluster();
    // After a failed binding, the pod's own objects may hold its amount already.
    long more = isEmpty ? need : need - amountOf(pod.uid(), pool);
    if (more <= 0) {
      return null;
    }
    Map<String, Long> victims = new HashMap<>();
    holds.forEach(hold -> hold.victims().forEach(uid -> victims.put(uid, amountOf(uid, pool))));
    var shortage = new Shortage(pool, (isEmpty ? use.totalWithoutObjects(pool) : use.total(pool)) + more - capacity, holds, victims);
    return shortage.remainsWithout(Map.of()) ? shortage : null;
  }

  private long amountOf(String uid, String pool) {
    return use.of(uid).getOrDefault(pool, 0L);
  }

  @Override
  public final Object filterSignature(CycleState state, PodInfo pod) {
    // The pod's part is its need, which the signature of its failure has.
    return new TwoPartSignature("", state.read(dryRunKey));
  }

  /** An object can come to hold an amount for one of two equal pods, so those are retried one by one. */
  @Override
  public final @Nullable Object failureSignature(CycleState state, PodInfo pod) {
    return outlastsPods() ? null : needs.counted(pod);
  }

  @Override
  public final boolean isFilterPure() {
    return true;
  }

  @Override
  final void discardCachedResults() {
    // The capacity is part of the signature.
  }

  @Override
  public final Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
    // PreFilter has counted a pod that has been deleted since, as in the contract kits.
    boolean isForgotten = !needs.exists(removed.uid()) && !objects.namesPod(removed.uid());
    suppose(state, removed.uid(), isForgotten ? use.poolsOf(node.name(), needs.counted(removed)) : use.of(removed.uid()));
    return Status.SUCCESS;
  }

  /** Only undoes a removal. Any other added pod is nominated or has its turn, and PreFilter has decided for all nodes whether it counts. */
  @Override
  public final Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
    suppose(state, added.uid(), Map.of());
    return Status.SUCCESS;
  }

  /** Sets how much the dry run has freed by removing a pod. */
  private void suppose(CycleState state, String uid, Map<String, Long> freed) {
    DryRun before = state.read(dryRunKey);
    if (!freed.equals(before.removed.getOrDefault(uid, Map.of()))) {
      Map<String, Map<String, Long>> removed = new HashMap<>(before.removed);
      removed.compute(uid, (same, earlier) -> freed.isEmpty() ? null : freed);
      state.write(dryRunKey, new DryRun(before.shortages, before.closed, removed));
    }
  }

  @Override
  public final void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
    nominated.put(pod.uid(), pod.withNodeName(nodeName));
  }

  @Override
  public final void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
    nominated.remove(pod.uid());
  }

  @Override
  public final boolean sharesAmountsAmongNodes() {
    return true;
  }

  @Override
  public final Set<String> poolsOf(PodInfo pod) {
    return needs.counted(pod).keySet();
  }

  @Override
  public final void holdEnded() {
    retryWaitingPods();
  }

  /** Returns the UIDs of the nominated pods. */
  final Set<String> nominatedPods() {
    return Set.copyOf(nominated.keySet());
  }
}
