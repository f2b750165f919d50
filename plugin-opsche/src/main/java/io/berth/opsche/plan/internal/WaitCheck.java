package io.berth.opsche.plan.internal;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.opsche.internal.PlanChecks;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.room.ComingRoom;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One check of a plan against the {@link ComingRoom}. A plan with victims must not place a pod that would soon start without it. Nor may it
 * take the room that an earlier pod waits for, or the next plan would have to evict for that pod.
 */
final class WaitCheck {
  private final Handle handle;
  private final ProtectionEnds protectionEnds;
  private final ComingRoom coming;
  private final PlanSnapshot snapshot;
  private final Plan plan;
  private final List<PodInfo> victims;

  WaitCheck(Handle handle, ProtectionEnds protectionEnds, PlanSnapshot snapshot, Plan plan) {
    this.handle = handle;
    this.protectionEnds = protectionEnds;
    this.coming = ComingRoom.of(handle);
    this.snapshot = snapshot;
    this.plan = plan;
    this.victims = plan.victims().stream().map(step -> step.pod().info()).toList();
  }

  Optional<Verdict> run() {
    if (victims.isEmpty() || plan.placements().isEmpty()) {
      return Optional.empty();
    }
    List<ComingRoom.Wait> waits = coming.insteadOfPlan(victims, plan.placements().stream().map(WaitCheck::arrived).toList());
    Optional<Verdict> rejection = placesWaitingPod(waits).or(() -> takesAwaitedRoom(waits));
    if (rejection.isPresent()) { // no event shows that a pod has begun to hang
      waits.forEach(wait -> protectionEnds.reportProtection(coming.givesUpAt(wait)));
    }
    return rejection;
  }

  private Optional<Verdict> placesWaitingPod(List<ComingRoom.Wait> waits) {
    Set<String> placed = plan.placements().stream().map(step -> step.pod().uid()).collect(Collectors.toSet());
    return waits.stream().filter(wait -> membersOf(wait).anyMatch(pod -> placed.contains(pod.uid()))).findFirst().map(first -> {
      List<Cut> cuts = membersOf(first)
          .flatMap(pod -> snapshot.nodes().stream().map(node -> new Cut(pod.uid(), node.name(), List.of()))).toList();
      String reason = "no pod is evicted for pod " + first.placed().get(0).key() + ": it waits for " + first.inWords();
      return new Verdict.Rejected(PlanChecks.ORDER, reason, cuts);
    });
  }

  /** The plan may have chosen other members of a gang than the forecast. */
  private Stream<PodInfo> membersOf(ComingRoom.Wait wait) {
    PodInfo first = wait.placed().get(0).withNodeName("");
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), first);
    return gang == null ? Stream.of(first) : gang.pending().stream();
  }

  private Optional<Verdict> takesAwaitedRoom(List<ComingRoom.Wait> waits) {
    Set<String> destinations = plan.arrivals().stream().map(Step::to).collect(Collectors.toSet());
    List<PodInfo> atRisk = waits.stream().filter(ComingRoom.Wait::isAhead).flatMap(wait -> wait.placed().stream())
        .filter(pod -> destinations.contains(pod.nodeName())).toList();
    if (atRisk.isEmpty()) {
      return Optional.empty();
    }
    List<PodInfo> awaited = waits.stream().flatMap(wait -> wait.awaited().stream()).distinct().toList();
    List<PodInfo> displaced = TrialView.REAL.assuming(Assumption.ONLY_A_CHECK).without(victims).without(awaited)
        .withStarted(plan.arrivals().stream().map(WaitCheck::arrived).toList())
        .trial(handle, trial -> atRisk.stream().filter(pod -> !trial.place(pod.withNodeName(""), pod.nodeName()).isSuccess()).toList());
    Set<String> nodes = displaced.stream().map(PodInfo::nodeName).collect(Collectors.toSet());
    List<Cut> cuts = plan.arrivals().stream().filter(step -> nodes.contains(step.to()))
        .map(step -> new Cut(step.pod().uid(), step.to(), List.of())).toList();
    return displaced.stream().findFirst().map(
        pod -> new Verdict.Rejected(PlanChecks.ORDER, "pod " + pod.key() + " waits for the room on node " + pod.nodeName(), cuts));
  }

  private static PodInfo arrived(Step step) {
    return step.pod().replacement().withNodeName(step.to());
  }
}
