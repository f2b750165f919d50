package io.berth.opsche.enforce.internal;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.Budget;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.nodes.NodeRemoval;
import io.berth.objects.internal.nodes.NodeStates;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.internal.MoveLimit;
import io.berth.opsche.internal.PlanChecks;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.plan.internal.Validator;
import io.berth.opsche.plan.internal.Verdict;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.opsche.snapshot.internal.StandIns;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.room.AwayNodes;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The decision whether a discarded plan may be taken later as it is. For example, a budget lets one replica go at a time. A plan for one
 * replica only has to wait until the others are ready, while a plan for two will never be taken.
 */
public final class TemporaryRefusals {
  /** The name of the pin for a pod whose replacement a custom plugin would hold back. */
  public static final String BLOCKED_REPLACEMENT = "replacement-blocked";

  /** The names of the pins that end without any change to the pod, its workload or the configuration. */
  private static final Set<String> TEMPORARY_PINS = Set.of(Pin.BINDING.name(), Pin.NOMINATED.name(), Pin.ORDERED_SET.name(),
      Pin.NOT_REPLACED.name(), Pin.LAST_READY.name(), "protect-services", BLOCKED_REPLACEMENT);

  private final Handle handle;
  private final ProtectionEnds protectionEnds;
  private final OpscheArgs args;
  private final SnapshotReader reader;
  private final Lister<PodDisruptionBudget> budgets;

  /** Call it while plugins are created. */
  public TemporaryRefusals(Handle handle, ProtectionEnds protectionEnds, OpscheArgs args, SnapshotReader reader) {
    this.handle = handle;
    this.protectionEnds = protectionEnds;
    this.args = args;
    this.reader = reader;
    this.budgets = handle.lister(ResourceKind.POD_DISRUPTION_BUDGETS);
  }

  /** Validates the plan again, since an event has only the words of its refusal. Call it in the task that has discarded the plan. */
  public boolean isTemporary(Map<String, String> nodesByPod) {
    PlanSnapshot snapshot = reader.take();
    Plan plan = SubmittedPlan.of(nodesByPod, snapshot).plan();
    if (plan.isEmpty() || plan.victims().size() > MoveLimit.of(args).moves()) {
      return false;
    }
    if (!(new Validator(handle, reader).validate(plan, Goal.SUBMITTED, Cancellation.NEVER) instanceof Verdict.Rejected rejected)) {
      // A victim rule has refused the replacements, or reportOnly is set.
      return !args.limits().reportOnly() && !isAnyProtectedForGood(plan, winnersWithReplacements(plan), snapshot);
    }
    List<SnapshotPod> victims = plan.victims().stream().map(Step::pod).toList();
    if (victims.stream().anyMatch(pod -> isPinnedForGood(pod, snapshot))) {
      return false;
    }
    return switch (rejected.check()) {
      case PlanChecks.USABLE_NODES -> lacksOnlyReadyTargets(plan, snapshot);
      case PlanChecks.CAPACITY -> plan.arrivals().stream().allMatch(step -> fitsEmptyNode(step, snapshot));
      // Without a pin, the plan moves two members of an ordered set.
      case PlanChecks.MOVABLE_VICTIMS -> victims.stream().anyMatch(pod -> pod.pin() != null);
      case PlanChecks.BUDGETS -> budgetsCanAllow(victims, snapshot);
      case PlanChecks.VICTIM_RULES -> plan.evictions().stream().anyMatch(step -> isProtectedForNow(step.pod(), plan, snapshot))
          || isRefusedForNow(plan, snapshot);
      case PlanChecks.ORDER -> true;
      case PlanChecks.FILTER -> plan.arrivals().stream().allMatch(step -> needsOnlyDepartures(step, rejected));
      default -> false;
    };
  }

  private boolean isPinnedForGood(SnapshotPod pod, PlanSnapshot snapshot) {
    Pin pin = pod.pin();
    if (pin == null || TEMPORARY_PINS.contains(pin.name())) {
      return false;
    }
    if (pin.equals(Pin.NO_DISRUPTION)) {
      return !NodeRemoval.undisruptedUntil(pod.info().pod()).isAfter(handle.timers().now());
    }
    NodeInfo node = requireNonNull(snapshot.node(pod.node())).info();
    return !pin.isVictimRule() || protectionEnds.collectDuring(() -> handle.room().refusalsToMove(pod.info(), node)).isEmpty();
  }

  private boolean isProtectedForNow(SnapshotPod victim, Plan plan, PlanSnapshot snapshot) {
    NodeInfo node = requireNonNull(snapshot.node(victim.node())).info();
    List<Instant> ends = protectionEnds.collectDuring(() -> plan.placements()
        .forEach(winner -> handle.room().victimRules(EvictionCause.PLAN_EVICTION, winner.pod().info()).mayEvict(victim.info(), node)));
    return !ends.isEmpty();
  }

  /** Returns whether a rule has named the end of a refusal, and no victim stays protected from all of the plan's pending pods. */
  private boolean isRefusedForNow(Plan plan, PlanSnapshot snapshot) {
    List<PodInfo> winners = plan.placements().stream().map(step -> step.pod().info()).toList();
    boolean hasEnd = plan.victims().stream().anyMatch(victim -> winners.stream().anyMatch(winner -> {
      VictimRules rules = rulesFor(victim, winner);
      return hasEnd(rules.mayPreempt()) || hasEnd(rules.mayEvict(victim.pod().info(), nodeOf(victim, snapshot)));
    }));
    return hasEnd && !isAnyProtectedForGood(plan, winners, snapshot);
  }

  private List<PodInfo> winnersWithReplacements(Plan plan) {
    return plan.arrivals().stream().map(step -> step.isMove() ? StandIns.of(step.pod().replacement(), handle) : step.pod().info()).toList();
  }

  private boolean isAnyProtectedForGood(Plan plan, List<PodInfo> winners, PlanSnapshot snapshot) {
    return plan.victims().stream().anyMatch(victim -> winners.stream()
        .map(winner -> rulesFor(victim, winner).mayEvict(victim.pod().info(), nodeOf(victim, snapshot)))
        .allMatch(answer -> answer instanceof PreemptionEligibility.NotEligible && !hasEnd(answer)));
  }

  private VictimRules rulesFor(Step victim, PodInfo winner) {
    return handle.room().victimRules(victim.isMove() ? EvictionCause.PLAN_MOVE : EvictionCause.PLAN_EVICTION, winner);
  }

  private static NodeInfo nodeOf(Step victim, PlanSnapshot snapshot) {
    return requireNonNull(snapshot.node(victim.from())).info();
  }

  private static boolean hasEnd(PreemptionEligibility answer) {
    return answer instanceof PreemptionEligibility.NotEligible not && not.until() != null;
  }

  private static boolean lacksOnlyReadyTargets(Plan plan, PlanSnapshot snapshot) {
    List<Step> refused = plan.arrivals().stream().filter(step -> {
      SnapshotNode node = snapshot.node(step.to());
      return node == null || node.unusable() != null || snapshot.untoleratedTaint(step.pod(), node) != null;
    }).toList();
    return !refused.isEmpty() && refused.stream().allMatch(step -> mayBecomeReady(step.to(), snapshot));
  }

  private static boolean mayBecomeReady(String name, PlanSnapshot snapshot) {
    return Optional.ofNullable(snapshot.node(name)).map(node -> node.info().node())
        .filter(node -> !NodeStates.isLeaving(node) && !NodeStates.isCordoned(node))
        .filter(node -> NodeStates.hasFailed(node) || NodeStates.hasNotStarted(node)).isPresent();
  }

  private static boolean fitsEmptyNode(Step step, PlanSnapshot snapshot) {
    return step.pod().requests().fits(requireNonNull(snapshot.node(step.to())).allocatable(), Resources.EMPTY);
  }

  /** A pod that only lacks room on its node, devices or a place in its spread, gets them when other pods leave. */
  private boolean needsOnlyDepartures(Step step, Verdict.Rejected rejected) {
    boolean isRejected = rejected.cuts().stream().anyMatch(cut -> cut.pod().equals(step.pod().uid()) && cut.node().equals(step.to()));
    List<PodInfo> leaving = step.isMove() ? List.of(step.pod().info()) : List.of();
    return !isRejected || !AwayNodes.isAway(handle, AwayNodes.statusOf(handle, step.pod().replacement().withNodeName(step.to()), leaving));
  }

  private boolean budgetsCanAllow(List<SnapshotPod> victims, PlanSnapshot snapshot) {
    Map<String, Long> needed = victims.stream().flatMap(pod -> Stream.ofNullable(pod.budget()))
        .collect(Collectors.groupingBy(key -> key, Collectors.counting()));
    Map<String, Integer> atBest = new HashMap<>(snapshot.budgets());
    budgets.list().forEach(budget -> atBest.merge(Budget.of(budget).key(), allowedWhenAllAreReady(budget), Math::max));
    return needed.entrySet().stream().allMatch(need -> need.getValue() <= atBest.getOrDefault(need.getKey(), 0));
  }

  /** A budget whose status is missing or out of date may allow any number once its controller has caught up. */
  private static int allowedWhenAllAreReady(PodDisruptionBudget budget) {
    PodDisruptionBudgetStatus status = budget.getStatus();
    if (status == null || status.getExpectedPods() == null || status.getDesiredHealthy() == null
        || requireNonNullElse(status.getObservedGeneration(), 0L) < requireNonNullElse(budget.getMetadata().getGeneration(), 0L)) {
      return Integer.MAX_VALUE;
    }
    return status.getExpectedPods() - status.getDesiredHealthy();
  }
}
