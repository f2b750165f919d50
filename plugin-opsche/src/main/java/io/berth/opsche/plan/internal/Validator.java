package io.berth.opsche.plan.internal;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.framework.planning.Trial;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.Resources;
import io.berth.opsche.internal.PlanChecks;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Refusal;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.internal.ReadyPodBudgets;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.base.GangLookup;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.UndecidedNodes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The check of a plan against a fresh snapshot. It holds and evicts nothing, and runs on the scheduler's thread.
 *
 * <pre>
 * V0  the plan is an improvement               V5      no destination is overcommitted
 * V1  moved pods are on their source nodes     V6      no victim is protected or pinned
 * V2  placed pods are pending                  V7      the run is not cancelled
 * V3  evicted pods are on their nodes or gone  V8      the budgets allow all evictions
 * V4  the nodes are usable                     V9      the victim rules allow each victim
 * Order  no job has room coming free, or would be reclaimed at once
 * Gang  the group cycle accepts each gang      Filter  each pod's profile accepts its destination
 * </pre>
 *
 * <p>A source node must be ready and not cordoned, unless it is to be emptied, since nodes are cordoned before they are drained. Taints
 * matter only on destinations. V5 covers the resources that arriving pods request, so an overcommitment that the plan does not add to is no
 * reason to discard it.
 */
public final class Validator {
  /** The name of the check that asks the victim rules. */
  public static final String VICTIM_RULES = PlanChecks.VICTIM_RULES;

  private final Handle handle;
  private final SchedulerServices services;
  private final SnapshotReader reader;

  /** Creates a validator that takes its snapshots from the reader. */
  public Validator(Handle handle, SnapshotReader reader) {
    this.handle = handle;
    services = SchedulerServices.of(handle);
    this.reader = reader;
  }

  /** Runs the checks in order and returns the first failure. */
  public Verdict validate(Plan plan, Goal goal, Cancellation run) {
    PlanSnapshot fresh = reader.take();
    Verdict verdict = validate(plan, goal, run, fresh);
    return verdict instanceof Verdict.Valid valid && services.planPremises.isForSubmission()
        ? validate(valid.plan(), Goal.SUBMITTED, run, fresh)
        : verdict;
  }

  private Verdict validate(Plan plan, Goal goal, Cancellation run, PlanSnapshot fresh) {
    Optional<Verdict> stale = check(PlanChecks.IMPROVEMENT, noImprovement(plan, goal, fresh))
        .or(() -> check(PlanChecks.MOVED_PODS_UNCHANGED, plan.moves().stream().flatMap(step -> drift(step, fresh))))
        .or(() -> check(PlanChecks.PLACED_PODS_PENDING, plan.placements().stream().flatMap(step -> drift(step, fresh))))
        .or(() -> check(PlanChecks.EVICTED_PODS_UNCHANGED, plan.evictions().stream().flatMap(step -> drift(step, fresh))));
    if (stale.isPresent()) {
      return stale.get();
    }
    Plan current = Plan.of(plan.steps().stream()
        .flatMap(step -> Stream.ofNullable(fresh.pod(step.pod().uid())).map(pod -> new Step(pod, step.to())))
        .toList());
    fitAlternatives(current);
    return check(PlanChecks.USABLE_NODES, current.steps().stream().flatMap(step -> unusableNode(step, goal, fresh)))
        .or(() -> check(PlanChecks.CAPACITY, overcommitments(current, fresh)))
        .or(() -> check(PlanChecks.MOVABLE_VICTIMS, current.victims().stream().map(Step::pod).flatMap(Validator::pinned)))
        .or(() -> unorderedMoves(current, goal, fresh))
        .or(() -> check(PlanChecks.NOT_CANCELLED, Stream.ofNullable(run.reason()).map(reason -> "the run was cancelled: " + reason)))
        .or(() -> check(PlanChecks.BUDGETS, exceededBudgets(current.victims().stream().map(Step::pod).toList(), fresh)))
        .or(() -> new VictimCheck(handle.room(), fresh).check(current, goal))
        .or(() -> objectionOfQueues(current, fresh))
        .or(() -> goal.emptiesNodes() ? Optional.empty() : new WaitCheck(handle, services.protectionEnds, fresh, current).run())
        .orElseGet(() -> handle.planning()
            .trial(trial -> withGangs(new FilterCheck(handle, services, trial, fresh, current, goal).run(), trial)));
  }

  /** Has queues restrict the claims of each pending job, as before a cycle. A job may have had none since its queues last changed. */
  private void fitAlternatives(Plan plan) {
    services.queueRules.get().attemptsBegin(handle.podGroups(), plan.placements().stream().map(step -> step.pod().info()).toList());
  }

  /** Asks each gang whether its group cycle would accept the members' nodes. The trial has the whole plan applied. */
  private Verdict withGangs(Verdict filtered, Trial trial) {
    if (!(filtered instanceof Verdict.Valid valid)) {
      return filtered;
    }
    Map<String, List<PodInfo>> gangs = new LinkedHashMap<>();
    valid.plan().placements().forEach(step -> Stream.ofNullable(step.pod().gang())
        .forEach(gang -> gangs.computeIfAbsent(gang, key -> new ArrayList<>()).add(step.pod().info().withNodeName(step.to()))));
    for (List<PodInfo> members : gangs.values()) {
      members.forEach(trial::remove);
      Status status = Objects.requireNonNull(handle.podGroups().of(members.get(0))).fits(trial, members);
      if (!status.isSuccess()) {
        return new Verdict.Rejected(PlanChecks.GANG, status.message(), List.of());
      }
      members.forEach(pod -> trial.place(pod.withNodeName(""), pod.nodeName()));
    }
    return filtered;
  }

  /** Refuses a plan with victims for the first job that has an earlier remedy, or whose room a waiting owner would take. */
  private Optional<Verdict> objectionOfQueues(Plan plan, PlanSnapshot fresh) {
    List<PodInfo> victims = plan.victims().stream().map(step -> step.pod().info()).toList();
    List<PodInfo> arriving = plan.arrivals().stream().map(Validator::atDestination).toList();
    Map<String, List<PodInfo>> jobs = plan.placements().stream()
        .collect(Collectors.groupingBy(step -> Objects.requireNonNullElse(step.pod().gang(), step.pod().uid()), LinkedHashMap::new,
            Collectors.mapping(Validator::atDestination, Collectors.toList())));
    for (List<PodInfo> job : victims.isEmpty() ? List.<List<PodInfo>>of() : jobs.values()) {
      String objection = services.queueRules.get().objectionTo(job, arriving, victims);
      if (objection == null && mayFitUndecidedNode(job)) {
        objection = "the search for its devices has timed out on a node that it may fit";
      }
      if (objection != null) {
        List<Cut> cuts =
            job.stream().flatMap(pod -> fresh.nodes().stream().map(node -> new Cut(pod.uid(), node.name(), List.of()))).toList();
        String reason = "no pod is evicted for pod " + job.get(0).key() + ": " + objection;
        return Optional.of(new Verdict.Rejected(PlanChecks.ORDER, reason, cuts));
      }
    }
    return Optional.empty();
  }

  /** Only the search for named claims can take long enough to time out. */
  private boolean mayFitUndecidedNode(List<PodInfo> job) {
    if (job.stream().flatMap(pod -> Stream.ofNullable(pod.pod().getSpec().getResourceClaims())).allMatch(List::isEmpty)) {
      return false;
    }
    List<PodInfo> pending = job.stream().map(pod -> pod.withNodeName("")).toList();
    PodGroupState gang = GangLookup.gangOf(handle.podGroups(), pending.get(0));
    return Stream.of(List.<PodInfo>of(), services.unreleased.all()).distinct()
        .anyMatch(gone -> UndecidedNodes.isUndecided(StartCheck.withoutVictims(handle, pending, gang, TrialView.REAL.without(gone))));
  }

  private static PodInfo atDestination(Step step) {
    return step.pod().info().withNodeName(step.to());
  }

  /** Asks the victim rules for every movable pod of the snapshot, with this pending pod as the preemptor. */
  public Refusal refusalFor(SnapshotPod pending, PlanSnapshot snapshot) {
    return new VictimCheck(handle.room(), snapshot).refusalFor(pending);
  }

  /** A lower member that leaves is not ready, so the replacement would be late or never come. A plan that empties nodes may wait. */
  private static Optional<Verdict> unorderedMoves(Plan plan, Goal goal, PlanSnapshot fresh) {
    List<Step> victims = goal.emptiesNodes() ? List.of() : plan.victims();
    List<SnapshotPod> late = victims.stream()
        .filter(step -> step.isMove() && victims.stream().anyMatch(other -> step.pod().isReplacedAfter(other.pod())))
        .map(Step::pod)
        .toList();
    List<Cut> cuts = late.stream().flatMap(pod -> fresh.nodes().stream().map(node -> new Cut(pod.uid(), node.name(), List.of()))).toList();
    return late.stream().findFirst()
        .map(pod -> new Verdict.Rejected(PlanChecks.MOVABLE_VICTIMS, "pod " + pod + " " + Pin.ORDERED_SET.description(), cuts));
  }

  private static Optional<Verdict> check(String name, Stream<String> failures) {
    return failures.findFirst().map(reason -> new Verdict.Rejected(name, reason, List.of()));
  }

  private static Stream<String> noImprovement(Plan plan, Goal goal, PlanSnapshot fresh) {
    String advice = goal.equals(Goal.SUBMITTED) ? "; an eviction needs a pending pod of higher priority that the plan places" : "";
    return goal.isImprovedBy(plan, fresh) ? Stream.empty() : Stream.of("the plan is not an improvement for the goal " + goal + advice);
  }

  private static Stream<String> drift(Step step, PlanSnapshot fresh) {
    SnapshotPod now = fresh.pod(step.pod().uid());
    if (now == null ? step.isEviction() : now.node().equals(step.from())) {
      return Stream.empty();
    }
    return Stream.of("pod " + step.pod() + " is no longer " + (step.isPlacement() ? "pending" : "on node " + step.from()));
  }

  private static Stream<String> unusableNode(Step step, Goal goal, PlanSnapshot fresh) {
    SnapshotNode source = fresh.node(step.from());
    if (source != null && !goal.allowsSource(source)) {
      return Stream.of("node " + source + " " + source.unusable());
    }
    SnapshotNode node = fresh.node(step.to());
    if (node == null) {
      return step.isEviction() ? Stream.empty() : Stream.of("node " + step.to() + " does not exist");
    }
    if (node.unusable() != null || goal.nodes().contains(node.name())) {
      return Stream.of("node " + node + " " + Objects.requireNonNullElse(node.unusable(), "is to be emptied"));
    }
    return Stream.ofNullable(fresh.untoleratedTaint(step.pod(), node))
        .map(taint -> "node " + node + " has the taint " + taint + ", which pod " + step.pod() + " does not tolerate");
  }

  private static Stream<String> overcommitments(Plan plan, PlanSnapshot fresh) {
    Set<SnapshotPod> leaving = plan.steps().stream().map(Step::pod).collect(Collectors.toSet());
    Map<String, Resources> arriving =
        plan.arrivals().stream().collect(Collectors.toMap(Step::to, step -> step.pod().requests(), Resources::plus));
    return fresh.nodes().stream().filter(node -> arriving.containsKey(node.name())).flatMap(node -> {
      Resources added = arriving.getOrDefault(node.name(), Resources.EMPTY);
      Resources staying =
          node.pods().stream().filter(pod -> !leaving.contains(pod)).map(SnapshotPod::holds).reduce(Resources.EMPTY, Resources::plus);
      return added.names().stream()
          .filter(resource -> !added.fits(resource, node.allocatable(), staying))
          .map(resource -> "node " + node + " would have too little " + resource);
    });
  }

  static Stream<String> pinned(SnapshotPod pod) {
    return Stream.ofNullable(pod.pin()).map(pin -> "pod " + pod + " " + pin.description());
  }

  /** Returns a sentence for each budget that does not allow the eviction of all these pods. */
  static Stream<String> exceededBudgets(List<SnapshotPod> victims, PlanSnapshot snapshot) {
    Map<String, Integer> needed = new TreeMap<>();
    victims.stream().flatMap(pod -> Stream.ofNullable(pod.budget())).forEach(budget -> needed.merge(budget, 1, Integer::sum));
    return needed.entrySet().stream()
        .filter(need -> need.getValue() > snapshot.budgets().getOrDefault(need.getKey(), 0))
        .map(need -> excess(need.getKey(), snapshot.budgets().getOrDefault(need.getKey(), 0), need.getValue()));
  }

  private static String excess(String budget, int allowed, int needed) {
    String rule = ReadyPodBudgets.isKey(budget)
        ? ReadyPodBudgets.workloadOf(budget) + " must keep a ready pod, which"
        : "disruption budget " + budget;
    return rule + " allows " + allowed + " of " + needed + (needed == 1 ? " eviction" : " evictions") + " needed";
  }
}
