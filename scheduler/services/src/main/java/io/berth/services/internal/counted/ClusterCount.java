package io.berth.services.internal.counted;

import io.berth.framework.CycleState;
import io.berth.framework.Handle;
import io.berth.framework.NominationExtensions;
import io.berth.framework.NominationLoss;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.Snapshot;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Charge;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A counted resource whose pools all nodes share.
 *
 * <p>The sums follow the usage books, which show bindings, deletions and the steps of trials. PreFilter adds what is held for nominated
 * pods, because the scheduler counts those only on their own nodes. If every pool has enough, Filter is skipped. Otherwise it rejects each
 * node, until a dry run of preemption has removed enough pods.
 */
final class ClusterCount extends Count implements PreFilterExtensions, NominationExtensions {
  private final ToLongFunction<String> capacity;
  private final StateKey.Immutable<DryRun> dryRunKey;
  private final Map<String, Long> allocated = new HashMap<>();
  /** By UID, oldest first. */
  private final Map<String, PodInfo> nominated;

  /** The nominated pods of each resource. All profiles share them, since a plugin is called only for the pods of its own. */
  private record Nominated(Map<String, Map<String, PodInfo>> byResource) {}

  /**
   * The pools that have too little for a pod.
   *
   * @param removed the amounts of the pods that are supposed to be gone, by UID
   * @param status the answer for every node without those pods
   */
  private record DryRun(List<Shortage> shortages, Map<String, Map<String, Long>> removed, Status status) {}

  ClusterCount(Handle handle, String name, Function<PodInfo, Map<String, Long>> needs, ToLongFunction<String> capacity) {
    super(handle, name, needs);
    this.capacity = capacity;
    this.dryRunKey = StateKey.ofImmutable(name);
    this.nominated = handle.shared(Nominated.class, () -> new Nominated(new HashMap<>())).byResource()
        .computeIfAbsent(name, _ -> new LinkedHashMap<>());
    this.needs.addListener((before, after) -> {
      count(before, -1);
      count(after, 1);
    });
  }

  private void count(@Nullable Charge<Map<String, Long>> charge, int sign) {
    if (charge != null && charge.allocated()) {
      charge.key().forEach((pool, amount) -> allocated.merge(pool, sign * amount, (sum, more) -> sum + more == 0 ? null : sum + more));
    }
  }

  @Override
  public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
    Map<String, Long> requested = needs.requested(pod);
    if (requested.isEmpty()) {
      return PreFilterDecision.skip();
    }
    List<Winners> winners = winnersBefore(pod);
    List<Shortage> shortages = new ArrayList<>();
    for (Map.Entry<String, Long> entry : requested.entrySet()) {
      String pool = entry.getKey();
      long need = entry.getValue();
      long total = capacity.applyAsLong(pool);
      if (need > total) {
        return PreFilterDecision.reject(
            Status.unresolvable(insufficient(pool) + ": the pod needs " + need + ", and the capacity is " + total));
      }
      Shortage shortage = shortage(pool, allocated.getOrDefault(pool, 0L) + need - total, winners);
      if (shortage.remainsWithout(Map.of())) {
        shortages.add(shortage);
      }
    }
    if (shortages.isEmpty()) {
      return PreFilterDecision.skip();
    }
    state.write(dryRunKey, dryRun(shortages, Map.of()));
    return PreFilterDecision.allNodes();
  }

  /** The nominated pods of one request for room, or one such pod without a request, and the pods that leave for them. */
  private record Winners(List<PodInfo> pods, List<PodInfo> victims) {}

  /** Returns the nominated pods whose amounts the pod must leave alone. As with room on nodes, those of its own request do not count. */
  private List<Winners> winnersBefore(PodInfo pod) {
    if (nominated.isEmpty()) {
      return List.of();
    }
    Reservation own = handle.room().reservationOf(pod);
    Map<Object, Winners> byRequest = new LinkedHashMap<>();
    for (PodInfo known : nominated.values()) {
      PodInfo other = latest(known);
      boolean isPlacedInTrial = !needs.allocatedTo(other.uid()).isEmpty();
      if (isPlacedInTrial || needs.counted(other).isEmpty() || !handle.room().isHeldAgainst(other, pod)) {
        continue;
      }
      Reservation request = handle.room().reservationOf(other);
      if (request == null) {
        byRequest.put(other.uid(), new Winners(List.of(other), List.of()));
      } else if (!request.equals(own)) {
        byRequest.computeIfAbsent(request, _ -> new Winners(new ArrayList<>(), victimsOf(request.request()))).pods.add(other);
      }
    }
    return List.copyOf(byRequest.values());
  }

  /** A nomination is not repeated when its pod changes. */
  private PodInfo latest(PodInfo pod) {
    PodInfo now = handle.pod(pod.key());
    return now != null && now.uid().equals(pod.uid()) ? now : pod;
  }

  private static List<PodInfo> victimsOf(RoomRequest request) {
    return Stream.concat(request.victims().stream().map(RoomRequest.Victim::pod), request.awaited().stream()).toList();
  }

  private Shortage shortage(String pool, long excess, List<Winners> allWinners) {
    List<Shortage.Hold> holds = new ArrayList<>();
    Map<String, Long> victims = new HashMap<>();
    for (Winners winners : allWinners) {
      long amount = winners.pods.stream().mapToLong(winner -> needs.counted(winner).getOrDefault(pool, 0L)).sum();
      if (amount > 0) {
        List<String> uids = winners.victims.stream().map(PodInfo::uid).toList();
        uids.forEach(uid -> victims.put(uid, needs.allocatedTo(uid).getOrDefault(pool, 0L)));
        holds.add(new Shortage.Hold(amount, uids));
      }
    }
    return new Shortage(pool, excess, holds, victims);
  }

  private DryRun dryRun(List<Shortage> shortages, Map<String, Map<String, Long>> removed) {
    String[] reasons = shortages.stream().filter(shortage -> shortage.remainsWithout(removed))
        .map(shortage -> insufficient(shortage.pool())).toArray(String[]::new);
    return new DryRun(shortages, removed, reasons.length == 0 ? Status.SUCCESS : Status.unschedulable(reasons));
  }

  @Override
  public Status filter(CycleState state, PodInfo pod, NodeInfo node) {
    return state.read(dryRunKey).status;
  }

  @Override
  public Object filterSignature(CycleState state, PodInfo pod) {
    return state.read(dryRunKey).shortages;
  }

  @Override
  public boolean isFilterPure() {
    return true;
  }

  @Override
  void discardCachedResults() {
    // The capacity is part of the signature.
  }

  @Override
  public Status removePod(CycleState state, PodInfo pod, PodInfo removed, NodeInfo node) {
    suppose(state, removed.uid(), needs.allocatedTo(removed.uid()));
    return Status.SUCCESS;
  }

  /** Only undoes a removal. Any other added pod is nominated, and PreFilter has decided for all nodes whether it counts. */
  @Override
  public Status addPod(CycleState state, PodInfo pod, PodInfo added, NodeInfo node) {
    suppose(state, added.uid(), Map.of());
    return Status.SUCCESS;
  }

  /** Sets how much the dry run has freed by removing a pod. */
  private void suppose(CycleState state, String uid, Map<String, Long> freed) {
    DryRun before = state.read(dryRunKey);
    if (!freed.equals(before.removed.getOrDefault(uid, Map.of()))) {
      Map<String, Map<String, Long>> removed = new HashMap<>(before.removed);
      removed.compute(uid, (same, earlier) -> freed.isEmpty() ? null : freed);
      state.write(dryRunKey, dryRun(before.shortages, removed));
    }
  }

  @Override
  public void addNomination(PodInfo pod, String nodeName, @Nullable Object data) {
    nominated.put(pod.uid(), pod);
  }

  /** The scheduler wakes only equal and lower priorities, but a reclaim or a plan holds its amount against higher ones too. */
  @Override
  public void removeNomination(PodInfo pod, String nodeName, NominationLoss reason) {
    nominated.remove(pod.uid());
    if (reason != NominationLoss.BOUND && !needs.counted(pod).isEmpty()) {
      retryWaitingPods();
    }
  }

  /** Returns the UIDs of the nominated pods. */
  Set<String> nominatedPods() {
    return Set.copyOf(nominated.keySet());
  }
}
