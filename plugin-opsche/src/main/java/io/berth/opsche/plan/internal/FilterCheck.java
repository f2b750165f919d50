package io.berth.opsche.plan.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Code;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.planning.Trial;
import io.berth.objects.internal.workloads.ControllerRef;
import io.berth.opsche.internal.PlanChecks;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.SearchFailures;
import io.berth.services.internal.room.CustomLimits;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.UndecidedNodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of a plan through the steps of the {@link StartCheck}, job after job. It turns their rejections into cuts. */
final class FilterCheck {
  private final Supplier<QueueRules> queueRules;
  private final CustomLimits limits;
  private final SearchFailures searchFailures;
  private final Trial trial;
  private final PlanSnapshot snapshot;
  private final Plan plan;
  private final MovedDevices devices;
  private final Set<SnapshotPod> removed = new HashSet<>();
  private final Set<String> admittedGangs = new HashSet<>();

  FilterCheck(Handle handle, SchedulerServices services, Trial trial, PlanSnapshot snapshot, Plan plan, Goal goal) {
    this.queueRules = services.queueRules;
    this.limits = services.customLimits;
    this.searchFailures = services.searchFailures;
    this.trial = trial;
    this.snapshot = snapshot;
    this.plan = plan;
    this.devices = new MovedDevices(handle, services.held, plan.moves().stream().map(Step::pod), goal.emptiesNodes());
  }

  /** Applies the plan to the trial. Like the scheduler, it tries a rejected pod again after other pods have arrived. */
  Verdict run() {
    var replacements = new ReplacementGpus(queueRules, plan);
    plan.steps().forEach(step -> remove(step.pod()));
    return replacements.restricting(this::startAll);
  }

  private Verdict startAll() {
    List<Step> accepted = new ArrayList<>(plan.evictions());
    List<Step> waiting = inOrderOfArrival();
    while (!waiting.isEmpty()) {
      Map<Step, Status> rejected = new LinkedHashMap<>();
      for (Step step : waiting) {
        Status status = start(step);
        if (status.isSuccess()) {
          accepted.add(step);
        } else {
          rejected.put(step, status);
        }
      }
      if (rejected.size() == waiting.size()) {
        return reject(rejected);
      }
      waiting = List.copyOf(rejected.keySet());
    }
    return new Verdict.Valid(Plan.of(accepted));
  }

  /** Replacements come first where a custom plugin may have a quota, so that a pending pod is refused instead. Gangs come last, each as one. */
  private List<Step> inOrderOfArrival() {
    Comparator<Step> replacementsFirst = Comparator.comparing(step -> !(step.isMove() && limits.applyTo(step.pod().info())));
    return plan.arrivals().stream().sorted(replacementsFirst.thenComparing(step -> requireNonNullElse(step.pod().gang(), ""))).toList();
  }

  private Status start(Step step) {
    Status gate = admit(step.pod());
    Status status = gate.isSuccess() ? devices.place(step.pod(), step.to(), trial) : gate;
    if (status.isError() && step.isPlacement()) {
      searchFailures.searchFailed(step.pod().info(), status.message());
    }
    return status;
  }

  /** The members of a gang pass PreEnqueue together, before the first takes its node. */
  private Status admit(SnapshotPod pod) {
    String gang = pod.gang();
    if (gang == null) {
      return StartCheck.admit(trial, List.of(pod.replacement()));
    }
    if (admittedGangs.contains(gang)) {
      return Status.SUCCESS;
    }
    Status status = StartCheck.admit(trial,
        plan.placements().stream().map(Step::pod).filter(member -> gang.equals(member.gang())).map(SnapshotPod::info).toList());
    if (status.isSuccess()) {
      admittedGangs.add(gang);
    }
    return status;
  }

  /** Returns the verdict for each node. A refusal at PreEnqueue holds for all of them. */
  private Map<String, Status> fits(SnapshotPod pod, Set<String> nodes) {
    Status gate = admit(pod);
    return gate.isSuccess() ? devices.fits(pod, nodes, trial) : onAll(nodes, gate);
  }

  private static Map<String, Status> onAll(Set<String> nodes, Status status) {
    return nodes.stream().collect(Collectors.toMap(node -> node, node -> status));
  }

  private void remove(SnapshotPod pod) {
    if (removed.add(pod)) {
      trial.remove(pod.info());
    }
  }

  private Verdict reject(Map<Step, Status> rejected) {
    Map<String, List<String>> staying = new LinkedHashMap<>();
    snapshot.nodes().forEach(node -> staying.put(node.name(), List.copyOf(movable(node).map(SnapshotPod::uid).toList())));
    List<Cut> cuts = new ArrayList<>();
    rejected.forEach(
        (step, status) -> cutsOnAllNodes(step.pod(), status, staying).filter(cut -> !cut.node().equals(step.to())).forEach(cuts::add));
    for (SnapshotPod pod : snapshot.pending()) {
      if (!removed.contains(pod)) {
        sameRejection(pod, rejected).ifPresent(status -> cutsOnAllNodes(pod, status, staying).forEach(cuts::add));
      }
    }
    for (Step step : rejected.keySet()) {
      boolean needsMoreRoom = !UndecidedNodes.isUndecided(rejected.getOrDefault(step, Status.SUCCESS)) && fitsAfterClearing(step);
      cuts.add(new Cut(step.pod().uid(), step.to(), needsMoreRoom ? staying.getOrDefault(step.to(), List.of()) : List.of()));
    }
    Map.Entry<Step, Status> first = rejected.entrySet().iterator().next();
    String reason = first.getValue().plugin() + " rejects pod " + first.getKey().pod() + " on node " + first.getKey().to();
    return new Verdict.Rejected(PlanChecks.FILTER, reason + ": " + first.getValue().message(), cuts);
  }

  /** Cuts all nodes on which the same plugin objects, or a large cluster would take one round per node. */
  private Stream<Cut> cutsOnAllNodes(SnapshotPod pod, Status rejection, Map<String, List<String>> staying) {
    Map<String, Status> statuses = rejection.isError() && !UndecidedNodes.isUndecided(rejection)
        ? onAll(staying.keySet(), rejection) // it may come from the placement itself, which Filter does not show
        : fits(pod, staying.keySet());
    return staying.entrySet().stream().flatMap(node -> Stream.ofNullable(statuses.get(node.getKey()))
        .filter(status -> isFromSamePlugin(status, rejection))
        .map(status -> new Cut(pod.uid(), node.getKey(), status.code() == Code.UNSCHEDULABLE ? node.getValue() : List.of())));
  }

  /**
   * Returns the rejection that a pod outside of the plan would get in a rejected pod's place. Without cuts of their own, such pods would
   * take one round each. A rejection that evictions might resolve is tried on replicas of the same workload only.
   */
  private Optional<Status> sameRejection(SnapshotPod pod, Map<Step, Status> rejected) {
    String workload = ControllerRef.keyOf(pod.info());
    Map<String, Status> byNode = new LinkedHashMap<>();
    rejected.forEach((step, status) -> {
      if (status.code() != Code.UNSCHEDULABLE || (workload != null && workload.equals(ControllerRef.keyOf(step.pod().info())))) {
        byNode.putIfAbsent(step.to(), status);
      }
    });
    Map<String, Status> own = byNode.isEmpty() ? Map.of() : fits(pod, byNode.keySet());
    return byNode.entrySet().stream()
        .filter(node -> isFromSamePlugin(own.getOrDefault(node.getKey(), Status.SUCCESS), node.getValue()))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private static boolean isFromSamePlugin(Status status, Status rejection) {
    return !status.isSuccess() && Objects.equals(status.plugin(), rejection.plugin());
  }

  /** Returns whether other victims on the destination could help. Leaves the trial without that node's movable pods. */
  private boolean fitsAfterClearing(Step step) {
    movable(Objects.requireNonNull(snapshot.node(step.to()))).toList().forEach(this::remove);
    return fits(step.pod(), Set.of(step.to())).values().stream().allMatch(Status::isSuccess);
  }

  private Stream<SnapshotPod> movable(SnapshotNode node) {
    return node.pods().stream().filter(pod -> pod.pin() == null && !removed.contains(pod));
  }
}
