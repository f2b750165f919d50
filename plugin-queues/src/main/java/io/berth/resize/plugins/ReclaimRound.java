package io.berth.resize.plugins;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.disruption.DisruptionBudgets;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.fairshare.QueueRank;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ReclaimCheck;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One pass over the waiting pods in queue order, right after a division. Each reclaim counts for the pods after it. */
final class ReclaimRound {
  /** The work after which the other pods wait for the next round. A unit is about one set of victims examined. */
  private static final int MAX_WORK = 20_000;

  private static final int COMPARED_PLACEMENTS = 8;

  private final SharedFairShare shared;
  private final QueueAccounting accounting;
  private final Handle handle;
  private final BiConsumer<PodInfo, String> refusals;
  private final Map<Object, String> refusalsByShape = new HashMap<>();
  private final List<PodInfo> evicted = new ArrayList<>();
  /** The reclaims of the earlier members of a group, during its dry run. */
  private final List<Reclaim> assumed = new ArrayList<>();
  private @Nullable Snapshot snapshot;
  private @Nullable Candidates candidates;
  private @Nullable Placement placement;
  private Set<String> spared = Set.of();
  private int reclaims;
  private int work;

  /** A leaf's pods, ranked when the round had made a number of reclaims. */
  private record Turn(Deque<Asker> askers, List<QueueRank> ranks, int reclaims) {}

  ReclaimRound(SharedFairShare shared, Handle handle, BiConsumer<PodInfo, String> refusals) {
    this.shared = shared;
    this.accounting = shared.queues.accounting();
    this.handle = handle;
    this.refusals = refusals;
  }

  /** Serves the pods, each leaf's in the given order, and returns whether all had their turn. */
  boolean run(List<Asker> askers) {
    var turns = new PriorityQueue<Turn>((a, b) -> Shares.comparePaths(a.ranks, b.ranks));
    Map<QueueShare, Deque<Asker>> byLeaf = new LinkedHashMap<>();
    askers.forEach(asker -> byLeaf.computeIfAbsent(asker.queue(), leaf -> new ArrayDeque<>()).add(asker));
    byLeaf.values().forEach(pods -> turns.add(turn(pods)));
    while (!turns.isEmpty() && !isExhausted()) {
      Turn turn = turns.remove();
      if (turn.reclaims == reclaims) {
        serveNext(turn.askers);
      }
      if (!turn.askers.isEmpty()) {
        turns.add(turn(turn.askers));
      }
    }
    return turns.isEmpty();
  }

  private Turn turn(Deque<Asker> askers) {
    spend(1);
    Asker next = askers.element();
    return new Turn(askers, shared.shares.rankPath(next.queue(), ShareAmounts.of(next.demand(accounting, ""))), reclaims);
  }

  private void serveNext(Deque<Asker> askers) {
    if (!handle.podGroups().canBePlacedAlone(askers.element().pod())) {
      serveGang(askers, requireNonNull(handle.podGroups().of(askers.element().pod())));
      return;
    }
    QueuePod next = askers.element().counted();
    int missing = next.placed() || shared.queues.planned().isReserved(next) ? 1 : missingMembers(next);
    if (missing <= 1) {
      serve(askers.remove());
      return;
    }
    Set<QueuePod> job = Set.copyOf(accounting.members(next));
    Predicate<Asker> lacksRoom =
        asker -> job.contains(asker.counted()) && !asker.isResize() && !shared.queues.planned().isReserved(asker.counted());
    List<Asker> members = askers.stream().filter(lacksRoom).toList();
    askers.removeIf(lacksRoom);
    spend(askers.size() / 100);
    serveGroup(members, missing);
  }

  private int missingMembers(QueuePod pod) {
    int min = accounting.minMember(pod);
    PlannedUsage planned = shared.queues.planned();
    return min == 1 ? 1 : min - (int) accounting.members(pod).stream()
        .filter(member -> member.placed() ? !planned.isLeaving(shared.queues.info(member)) : planned.isReserved(member)).count();
  }

  /** A PodGroup below its minimum reclaims only if a dry run finds room for all missing members. */
  private void serveGroup(List<Asker> members, int missing) {
    List<String> reasons = new ArrayList<>();
    openOrRefuse(members, plan(members, missing, reasons), reasons);
  }

  private void openOrRefuse(List<Asker> members, List<Reclaim> planned, List<String> reasons) {
    if (planned.isEmpty()) {
      String reason = reasons.isEmpty() ? "too few of its pods wait" : reasons.get(0);
      for (Asker member : members) {
        boolean hasMinMember = accounting.minMember(member.counted()) > 1;
        String what = hasMinMember ? "its PodGroup cannot reach minMember: " : "its gang cannot reach its minimum: ";
        refusals.accept(member.pod(), reason.isEmpty() ? "" : what + reason);
      }
    } else {
      open(planned, members.get(0).handle());
    }
  }

  /** A gang that is placed whole has a dry run in each of its placements, and takes the one with the fewest victims. */
  private void serveGang(Deque<Asker> askers, PodGroupState gang) {
    // Each elastic member asks for itself.
    Set<String> pending = gang.hasMinimum()
        ? Set.of(askers.element().pod().uid())
        : gang.pending().stream().map(PodInfo::uid).collect(Collectors.toSet());
    List<Asker> members = askers.stream().filter(asker -> pending.contains(asker.pod().uid())).toList();
    askers.removeIf(asker -> pending.contains(asker.pod().uid()));
    spend(askers.size() / 100);
    Set<String> missing = gang.hasMinimum() ? pending : gang.missingCore().stream().map(PodInfo::uid).collect(Collectors.toSet());
    List<Asker> core = members.stream().filter(member -> missing.contains(member.pod().uid())).toList();
    List<String> reasons = new ArrayList<>();
    List<List<Reclaim>> options = new ArrayList<>();
    if (core.isEmpty() || core.size() < missing.size()) {
      openOrRefuse(members, List.of(), reasons);
      return;
    }
    if (shared.queues.gangs().hold(shared.queues.planned().newCapacityCheck(), core.get(0).pod(), core.get(0).counted()) == null
        && shared.queues.nodeTrial(trial -> gang.search(trial, core.stream().map(Asker::pod).toList(), node -> 0)).status().isSuccess()) {
      openOrRefuse(members, List.of(), List.of("")); // it fits already
      return;
    }
    for (Placement each : shared.queues.nodeTrial(gang::placements)) {
      if (options.isEmpty() || (options.size() < COMPARED_PLACEMENTS && !isExhausted())) {
        placement = each;
        refusalsByShape.clear();
        List<Reclaim> planned = plan(core, core.size(), reasons);
        placement = null;
        Optional.of(planned.isEmpty() ? planned : confirmed(gang, planned, reasons)).filter(it -> !it.isEmpty()).ifPresent(options::add);
      }
    }
    reasons.add("it has no placement");
    openOrRefuse(members, options.stream().min(Comparator.comparingInt(option -> victims(option).size())).orElse(List.of()), reasons);
  }

  /** Returns the reclaims with the nodes that the gang's own search finds without their victims; none if that search fails. */
  private List<Reclaim> confirmed(PodGroupState gang, List<Reclaim> planned, List<String> reasons) {
    Set<String> nodes = planned.stream().map(Reclaim::node).collect(Collectors.toSet());
    PodGroupFit fit = shared.queues.nodeTrial(trial -> {
      shared.queues.planned().leaving().forEach(trial::remove);
      planned.forEach(reclaim -> reclaim.victims().forEach(victim -> trial.remove(victim.pod())));
      return gang.search(trial, planned.stream().map(Reclaim::pod).toList(), node -> nodes.contains(node) ? 0 : 1);
    });
    spend(planned.size());
    Map<String, String> found = fit.placed().stream().collect(Collectors.toMap(PodInfo::uid, PodInfo::nodeName));
    if (!fit.status().isSuccess() || found.size() < planned.size()) {
      reasons.add("the allowed evictions do not make room for all of them");
      return List.of();
    }
    return planned.stream().map(it -> new Reclaim(it.pod(), it.queue(), requireNonNull(found.get(it.pod().uid())), it.victims())).toList();
  }

  /** Returns the placement of the gang whose dry run is in progress, or {@code null}. */
  @Nullable Placement placement() {
    return placement;
  }

  /** Returns reclaims for this many members, or none. */
  private List<Reclaim> plan(List<Asker> members, int missing, List<String> reasons) {
    List<Reclaim> planned = dryRun(members, missing, reasons);
    if (planned.size() < missing) {
      return List.of();
    }
    // The last victims may be a large job whose room is enough for the earlier members too.
    List<Reclaim> evicting = planned.stream().filter(reclaim -> !reclaim.victims().isEmpty()).toList();
    if (evicting.size() > 1) {
      spared = victims(evicting.subList(0, evicting.size() - 1));
      List<Reclaim> other = dryRun(members, missing, reasons);
      spared = Set.of();
      if (other.size() == missing && victims(planned).containsAll(victims(other))) {
        planned = other;
      }
    }
    return planned;
  }

  private List<Reclaim> dryRun(List<Asker> members, int missing, List<String> reasons) {
    PlannedUsage planned = shared.queues.planned();
    try {
      for (int i = 0; i < members.size() && assumed.size() < missing; i++) {
        Reclaim reclaim = search(members.get(i), reasons::add);
        if (reclaim != null) {
          planned.reserve(reclaim.pod(), reclaim.node(), false);
          reclaim.victims().forEach(victim -> planned.setVictim(victim.pod(), true));
          assumed.add(reclaim);
        }
      }
      return List.copyOf(assumed);
    } finally {
      for (Reclaim reclaim : assumed) {
        planned.release(reclaim.pod());
        reclaim.victims().forEach(victim -> planned.setVictim(victim.pod(), false));
      }
      assumed.clear();
      refusalsByShape.clear();
    }
  }

  private static Set<String> victims(List<Reclaim> reclaims) {
    return reclaims.stream().flatMap(reclaim -> reclaim.victims().stream()).map(victim -> victim.pod().uid()).collect(Collectors.toSet());
  }

  private void serve(Asker asker) {
    Reclaim reclaim = search(asker, reason -> refusals.accept(asker.pod(), reason));
    if (reclaim != null) {
      open(List.of(reclaim), asker.handle());
    }
  }

  private void open(List<Reclaim> together, Handle profile) {
    List<PodInfo> victims = together.stream().flatMap(reclaim -> reclaim.victims().stream()).map(Reclaim.Victim::pod).toList();
    Set<String> overBudget = victims.stream().filter(newBudgetTest()).map(PodInfo::uid).collect(Collectors.toSet());
    Status status = shared.reclaims.open(together, overBudget, profile);
    if (status.isSuccess()) {
      reclaims += together.size();
      evicted.addAll(victims);
    } else {
      together.forEach(reclaim -> refusals.accept(reclaim.pod(), status.message()));
    }
  }

  /** Puts the earlier members of a group into a trial: those of one node, or all if the pod's rules reach beyond its node. */
  Status placeAssumed(Trial trial, PodInfo pod, String node) {
    boolean all = pod.hasAffinity() || !pod.topologySpreadConstraints().isEmpty();
    List<Reclaim> earlier = assumed.stream().filter(reclaim -> all || reclaim.node().equals(node)).toList();
    if (all && !earlier.isEmpty()) {
      shared.queues.planned().leaving().forEach(trial::remove);
    }
    spend(earlier.size());
    return earlier.stream().map(reclaim -> trial.place(reclaim.pod(), reclaim.node())).filter(status -> !status.isSuccess()).findFirst()
        .orElse(Status.SUCCESS);
  }

  /** Returns a reclaim, or passes on why there is none. Equal pods share a refusal until the next reclaim. */
  private @Nullable Reclaim search(Asker asker, Consumer<String> onRefusal) {
    PodInfo pod = asker.pod();
    QueueAmounts demand = asker.demand(accounting, "");
    String refusal = entryRefusal(asker, demand);
    if (refusal != null) {
      onRefusal.accept(refusal);
      return null;
    }
    Object shape = List.of(asker.queue(), asker.preemptible(), demand, pod.nominatedNodeName(),
        asker.isResize() ? pod.uid() : PodShape.of(pod.pod()));
    refusal = refusalsByShape.get(shape);
    if (refusal == null) {
      var search = new PodReclaim(shared, this, asker);
      Reclaim reclaim = search.find();
      if (reclaim != null) {
        refusalsByShape.clear();
        return reclaim;
      }
      refusal = search.refusal();
      refusalsByShape.put(shape, refusal);
    }
    onRefusal.accept(refusal);
    return null;
  }

  private @Nullable String entryRefusal(Asker asker, QueueAmounts demand) {
    if (asker.pod().neverPreempts()) {
      return "the pod's preemptionPolicy is Never";
    }
    if (asker.rules().mayPreempt() instanceof PreemptionEligibility.NotEligible not) {
      return not.reason();
    }
    return check(asker, demand).entryRefusal();
  }

  ReclaimCheck check(Asker asker, QueueAmounts demand) {
    return ReclaimCheck.of(asker.queue(), ShareAmounts.of(demand), asker.preemptible(), shared.queues.planned().seenFrom(asker.queue()))
        .withPriorityWithinQuota(shared.args.queuePriorityInQuotaReclaim())
        .withSaturationMultiplier(shared.args.reclaimerSaturationMultiplier());
  }

  /** Returns a test that charges each pod to its disruption budgets, after this round's victims. It is true if a budget is exhausted. */
  Predicate<PodInfo> newBudgetTest() {
    DisruptionBudgets.Account account =
        shared.budgets.open(shared.args.respectBudgets() ? DisruptionBudgets.Purpose.EVICTION : DisruptionBudgets.Purpose.PREEMPTION);
    evicted.forEach(account::take);
    assumed.forEach(reclaim -> reclaim.victims().forEach(victim -> account.take(victim.pod())));
    return pod -> account.take(pod) != null;
  }

  /** Returns a budget test that is also true for a pod that an earlier reclaim failed to evict. */
  Predicate<Candidate> newLastResortTest() {
    Predicate<PodInfo> lastResort = newBudgetTest().or(shared.reclaims::failedToEvict);
    return candidate -> lastResort.test(candidate.pod());
  }

  boolean spares(PodInfo pod) {
    return spared.contains(pod.uid());
  }

  /** Returns the other pods for which room is held on the node, and that are not on it yet. */
  Stream<PodInfo> arrivingOn(NodeInfo node, PodInfo asker) {
    return Stream.concat(handle.room().placementsOn(node.name()).stream().map(RoomRequest.Placement::pod),
        assumed.stream().filter(reclaim -> reclaim.node().equals(node.name())).map(Reclaim::pod))
        .filter(pod -> node.pod(pod.uid()) == null && !pod.uid().equals(asker.uid()));
  }

  Snapshot snapshot() {
    if (snapshot == null) {
      snapshot = handle.planning().currentSnapshot();
    }
    return snapshot;
  }

  Candidates candidates() {
    if (candidates == null) {
      candidates = new Candidates(snapshot(), shared.queues, shared.shares.byName());
    }
    return candidates;
  }

  void spend(int units) {
    work += units;
  }

  boolean isExhausted() {
    return work > MAX_WORK;
  }
}
