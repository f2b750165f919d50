package io.berth.opsche.plan.internal;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.Resources;
import io.berth.opsche.internal.PlanChecks;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Refusal;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.Pods;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One check of a plan against the scheduler's victim rules. Each victim is judged with the pending pods that it serves as preemptors:
 * those that arrive on its node, and those that the moves to its node serve. A move that only empties a node serves no pod.
 *
 * <p>If several winners get a victim's node, all must be allowed to take the victim, unless those that are allowed need its room anyway.
 * Otherwise a small pod could cover for a pod of another queue.
 */
final class VictimCheck {
  private final RoomService room;
  private final PlanSnapshot snapshot;
  private final Map<List<Object>, VictimRules> rules = new HashMap<>();

  VictimCheck(RoomService room, PlanSnapshot snapshot) {
    this.room = room;
    this.snapshot = snapshot;
  }

  /** Returns the first refusal, with a cut for each pending pod that has a protected victim. */
  Optional<Verdict> check(Plan plan, Goal goal) {
    if (plan.placements().isEmpty()) {
      return Optional.empty();
    }
    var chains = new Chains(plan, goal);
    List<String> reasons = new ArrayList<>();
    Set<Cut> cuts = new LinkedHashSet<>();
    for (Step victim : plan.victims()) {
      List<Step> allowed = new ArrayList<>();
      List<Step> refused = new ArrayList<>();
      chains.servedBy(victim.from()).forEach(winner -> (refusal(winner, victim) == null ? allowed : refused).add(winner));
      if (!refused.isEmpty() && !isNeededFor(allowed, victim, chains)) {
        reasons.add("pod " + victim.pod() + " may not be " + (victim.isMove() ? "moved" : "evicted") + " for pod " + refused.get(0).pod()
            + ": " + refusal(refused.get(0), victim));
        refused.forEach(winner -> cuts.add(new Cut(winner.pod().uid(), winner.to(), List.of())));
      }
    }
    return reasons.stream().findFirst().map(reason -> new Verdict.Rejected(PlanChecks.VICTIM_RULES, reason, List.copyOf(cuts)));
  }

  /** Returns whether these placements need the victim's room anyway, so that other pods only take what is left over. */
  private boolean isNeededFor(List<Step> allowed, Step victim, Chains chains) {
    Resources arriving = chains.arrivalsOn(victim.from()).stream()
        .filter(step -> allowed.containsAll(step.isPlacement() ? Set.of(step) : chains.servedBy(step.from())))
        .map(step -> step.pod().requests())
        .reduce(Resources.EMPTY, Resources::plus);
    SnapshotNode node = Objects.requireNonNull(snapshot.node(victim.from()));
    Resources staying = node.pods().stream()
        .filter(pod -> {
          Step step = chains.steps.get(pod);
          return step == null || step.equals(victim) || allowed.stream().anyMatch(winner -> refusal(winner, step) != null);
        })
        .map(SnapshotPod::holds)
        .reduce(Resources.EMPTY, Resources::plus);
    return !allowed.isEmpty() && !arriving.fits(node.allocatable(), staying);
  }

  /** Returns all pods that are protected from a pending pod, on the pod's own node. */
  Refusal refusalFor(SnapshotPod winner) {
    List<String> notMoved = new ArrayList<>();
    List<String> notEvicted = new ArrayList<>();
    for (SnapshotPod pod : snapshot.pods()) {
      if (!pod.isPending() && pod.pin() == null) {
        if (refusal(winner, pod, EvictionCause.PLAN_MOVE) != null) {
          notMoved.add(pod.uid());
        }
        if (refusal(winner, pod, EvictionCause.PLAN_EVICTION) != null) {
          notEvicted.add(pod.uid());
        }
      }
    }
    return new Refusal(List.of(winner.uid()), notMoved, notEvicted, false);
  }

  private @Nullable String refusal(Step winner, Step victim) {
    return refusal(winner.pod(), victim.pod(), victim.isMove() ? EvictionCause.PLAN_MOVE : EvictionCause.PLAN_EVICTION);
  }

  private @Nullable String refusal(SnapshotPod winner, SnapshotPod victim, EvictionCause cause) {
    if (cause == EvictionCause.PLAN_EVICTION && victim.isNonPreemptible()) {
      return Pods.isSystemPod(victim.info()) ? "it is a system pod" : VictimRules.NON_PREEMPTIBLE;
    }
    if (cause == EvictionCause.PLAN_EVICTION && winner.neverPreempts()) {
      return "its preemptionPolicy is Never";
    }
    VictimRules own = rules.computeIfAbsent(List.of(winner, cause), key -> room.victimRules(cause, winner.info()));
    if (own.mayPreempt() instanceof PreemptionEligibility.NotEligible not) {
      return not.reason();
    }
    VictimGroup group = own.groupOf(victim.info()); // the victim's own profile may know no groups
    if (group != null && !group.isElastic(victim.info()) && !isLimitedBySnapshot(victim, group)) {
      return "it is needed for the minimum of its group";
    }
    NodeInfo node = Objects.requireNonNull(snapshot.node(victim.node())).info();
    return own.mayEvict(victim.info(), node) instanceof PreemptionEligibility.NotEligible not ? not.reason() : null;
  }

  /** The snapshot limits the members that may leave a group, if their own profile knows it. */
  private boolean isLimitedBySnapshot(SnapshotPod member, VictimGroup group) {
    VictimGroup own = room.victimRules(EvictionCause.PLAN_MOVE, member.info()).groupOf(member.info());
    return own != null && own.name().equals(group.name());
  }

  /** The links from the nodes that a plan's victims leave to its placements. */
  private final class Chains {
    private final Map<SnapshotPod, Step> steps;
    private final Map<String, List<Step>> arrivals;
    private final List<Step> placements;
    private final Set<String> emptied;
    private final Map<String, Set<Step>> served = new HashMap<>();

    Chains(Plan plan, Goal goal) {
      steps = plan.steps().stream().collect(Collectors.toMap(Step::pod, step -> step));
      arrivals = plan.arrivals().stream().collect(Collectors.groupingBy(Step::to));
      placements = plan.placements();
      emptied = goal.emptied(snapshot, plan).stream().map(SnapshotNode::name).collect(Collectors.toSet());
    }

    List<Step> arrivalsOn(String node) {
      return arrivals.getOrDefault(node, List.of());
    }

    Set<Step> servedBy(String node) {
      return served.computeIfAbsent(node, this::follow);
    }

    /** A victim whose room no chain uses, such as one that leaves for an anti-affinity, may serve any placement. */
    private Set<Step> follow(String start) {
      Set<Step> found = new LinkedHashSet<>();
      Set<String> seen = new HashSet<>(Set.of(start));
      for (Deque<String> open = new ArrayDeque<>(seen); !open.isEmpty();) {
        for (Step step : arrivalsOn(open.remove())) {
          if (step.isPlacement()) {
            found.add(step);
          } else if (seen.add(step.from())) {
            open.add(step.from());
          }
        }
      }
      return found.isEmpty() && seen.stream().noneMatch(emptied::contains) ? new LinkedHashSet<>(placements) : found;
    }
  }
}
