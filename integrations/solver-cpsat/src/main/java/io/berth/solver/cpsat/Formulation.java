package io.berth.solver.cpsat;

import com.google.ortools.sat.CpModel;
import com.google.ortools.sat.LinearExpr;
import com.google.ortools.sat.LinearExprBuilder;
import com.google.ortools.sat.Literal;
import io.berth.framework.resource.Resources;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Refusal;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Constraints;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.TopologyRule;
import io.berth.opsche.solver.Problem;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The builder of a problem's CP-SAT models. CP-SAT is not incremental, so each phase gets a new one. */
final class Formulation {
  private final Problem problem;
  private final PlanSnapshot snapshot;
  private final List<TopologyRule> rules;
  /** The nodes that each pod could run on if they were empty; no entry for a pod that must stay as it is. */
  private final Map<SnapshotPod, BitSet> destinations = new HashMap<>();
  private final Set<SnapshotPod> members;
  private final List<SnapshotPod> nonPreempting;

  Formulation(Problem problem) {
    this.problem = problem;
    snapshot = problem.snapshot();
    var constraints = new Constraints(snapshot);
    rules = constraints.rules();
    members = rules.stream().flatMapToInt(TopologyRule::members).mapToObj(snapshot.pods()::get).collect(Collectors.toSet());
    nonPreempting = snapshot.pending().stream().filter(pod -> pod.neverPreempts()).toList();
    Stream<SnapshotPod> running = snapshot.nodes().stream().filter(problem.goal()::allowsSource).flatMap(node -> node.pods().stream());
    Stream.concat(running, problem.goal().nodes().isEmpty() ? snapshot.pending().stream() : Stream.empty())
        .filter(pod -> pod.pin() == null)
        .forEach(pod -> destinations.put(pod, largeEnough(pod.requests(), constraints.allowedNodes(pod))));
  }

  private BitSet largeEnough(Resources requests, BitSet allowed) {
    var names = requests.names();
    var nodes = new BitSet();
    allowed.stream().filter(index -> {
      SnapshotNode node = snapshot.nodes().get(index);
      return !problem.goal().nodes().contains(node.name())
          && names.stream().allMatch(name -> requests.fits(name, node.allocatable(), Resources.EMPTY));
    }).forEach(nodes::set);
    return nodes;
  }

  /** Returns whether the models admit every valid plan, so that their optima are proofs. See {@link #addPreemptionPolicy}. */
  boolean isComplete() {
    return nonPreempting.isEmpty() || nonPreempting.size() == snapshot.pending().size() || !problem.goal().equals(Goal.PLACE_PENDING);
  }

  /** Fills the model: minimise the last of the objectives, and be no worse than the incumbent in any of them. */
  Variables build(CpModel model, List<Objective> objectives, Plan incumbent) {
    Objective current = objectives.get(objectives.size() - 1);
    List<Objective> undisturbed =
        objectives.stream().filter(each -> each.kind() == Objective.Kind.DISRUPTION && each.valueOf(incumbent, problem) == 0).toList();
    var variables = new Variables(model, problem, incumbent,
        pod -> !destinations.containsKey(pod) || (!pod.isPending() && undisturbed.stream().anyMatch(tier -> tier.covers(pod))),
        pod -> canWait(pod, current) ? new BitSet() : Objects.requireNonNull(destinations.get(pod)));
    CapacityConstraints.add(model, variables);
    variables.hosts().forEach(host -> DeviceConstraints.add(model, host));
    rules.forEach(rule -> TopologyConstraints.add(model, variables, rule));
    addLimits(model, variables);
    addCuts(model, variables);
    problem.refusals().forEach(refusal -> addRefusal(model, variables, refusal));
    addPreemptionPolicy(model, variables, incumbent);
    objectives.forEach(each -> model.addLessOrEqual(each.expression(variables, problem.goal()), each.valueOf(incumbent, problem)));
    model.minimize(current.expression(variables, problem.goal()));
    return variables;
  }

  /** Returns whether a new node for the pod cannot matter before its own tier. Its departure still counts against the limits. */
  private boolean canWait(SnapshotPod pod, Objective current) {
    return problem.goal().equals(Goal.PLACE_PENDING) && pod.info().priority() < current.lowest()
        && !members.contains(pod) && nonPreempting.isEmpty() && problem.refusals().isEmpty();
  }

  private void addLimits(CpModel model, Variables variables) {
    LinearExprBuilder all = LinearExpr.newBuilder();
    Map<String, LinearExprBuilder> byBudget = new TreeMap<>();
    variables.pods().stream().filter(pod -> pod.home() >= 0).forEach(pod -> {
      all.add(pod.stays().not());
      if (pod.pod().budget() != null) {
        byBudget.computeIfAbsent(pod.pod().budget(), key -> LinearExpr.newBuilder()).add(pod.stays().not());
      }
    });
    model.addLessOrEqual(all, problem.maxMoves());
    byBudget.forEach((budget, departures) -> model.addLessOrEqual(departures, Math.max(0, snapshot.budgets().getOrDefault(budget, 0))));
  }

  /** Cuts come from a fresher snapshot, and may name unknown pods and nodes. */
  private void addCuts(CpModel model, Variables variables) {
    Map<String, PodVariables> byUid = variables.pods().stream().collect(Collectors.toMap(pod -> pod.pod().uid(), pod -> pod));
    for (Cut cut : problem.cuts()) {
      PodVariables pod = byUid.get(cut.pod());
      Literal arrives = pod == null ? null : pod.arrivals().get(variables.indexOf(cut.node()));
      if (arrives != null) {
        Stream<Literal> departures =
            cut.unlessGone().stream().flatMap(uid -> Stream.ofNullable(byUid.get(uid))).map(other -> other.stays().not());
        model.addBoolOr(Stream.concat(Stream.of(arrives.not()), departures).toList());
      }
    }
  }

  /** One literal for each node, or for the cluster, says that a pod of the refusal arrives there. */
  private static void addRefusal(CpModel model, Variables variables, Refusal refusal) {
    Set<String> pending = Set.copyOf(refusal.pods());
    Set<String> notMoved = Set.copyOf(refusal.notMoved());
    Set<String> notEvicted = Set.copyOf(refusal.notEvicted());
    Literal anywhere = model.newBoolVar("");
    for (Variables.Host host : variables.hosts()) {
      Literal binds = refusal.everywhere() ? anywhere : model.newBoolVar("");
      host.arrivals().stream().filter(each -> pending.contains(each.pod().uid()))
          .forEach(each -> model.addImplication(each.chosen(), binds));
      for (PodVariables victim : host.residents()) {
        if (notMoved.contains(victim.pod().uid())) {
          model.addBoolOr(List.of(binds.not(), victim.stays(), victim.unplaced()));
        }
        if (notEvicted.contains(victim.pod().uid())) {
          model.addImplication(binds, victim.unplaced().not());
        }
      }
    }
  }

  /** The model cannot tell which pod an eviction serves. A plan that places a pod that never preempts therefore adds no eviction. */
  private void addPreemptionPolicy(CpModel model, Variables variables, Plan incumbent) {
    Set<SnapshotPod> evicted = incumbent.evictions().stream().map(Step::pod).collect(Collectors.toSet());
    List<Literal> keepRunning =
        variables.pods().stream().filter(pod -> pod.home() >= 0 && !evicted.contains(pod.pod())).map(pod -> pod.unplaced().not()).toList();
    variables.pods().stream()
        .filter(pod -> nonPreempting.contains(pod.pod()))
        .forEach(pod -> model.addBoolAnd(keepRunning).onlyEnforceIf(pod.unplaced().not()));
  }
}
