package io.berth.solver.cpsat;

import com.google.ortools.sat.LinearExpr;
import com.google.ortools.sat.LinearExprBuilder;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.solver.Problem;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The quantity that one phase minimises, over the pods whose priority is in a range. It is never negative.
 *
 * <p>The paper maximises sums over a tier and all higher ones. Since earlier phases fix the higher tiers, the optima are the same.
 */
record Objective(Kind kind, int lowest, int highest) {
  /** In the paper a pod counts 3 if it stays, 1 if it moves and 0 if it is evicted. */
  private static final int MOVE_LOSS = 2;
  private static final int EVICTION_LOSS = 3;

  enum Kind { UNPLACED_PODS, KEPT_NODES, DISRUPTION }

  /** Returns the objectives of the problem, most important first. */
  static List<Objective> of(Problem problem) {
    if (!problem.goal().equals(Goal.PLACE_PENDING)) {
      Stream<SnapshotPod> pending = problem.goal().choosesNodes() ? problem.snapshot().pending().stream() : Stream.empty();
      return Stream.concat(
          priorities(pending).map(tier -> new Objective(Kind.UNPLACED_PODS, tier, tier)),
          Stream.of(Kind.KEPT_NODES, Kind.DISRUPTION).map(kind -> new Objective(kind, Integer.MIN_VALUE, Integer.MAX_VALUE))).toList();
    }
    return priorities(problem.snapshot().pods().stream().filter(pod -> pod.pin() == null))
        .flatMap(tier -> Stream.of(Kind.UNPLACED_PODS, Kind.DISRUPTION).map(kind -> new Objective(kind, tier, tier)))
        .toList();
  }

  private static Stream<Integer> priorities(Stream<SnapshotPod> pods) {
    return pods.map(pod -> pod.info().priority()).distinct().sorted(Comparator.reverseOrder());
  }

  boolean covers(SnapshotPod pod) {
    return pod.info().priority() >= lowest && pod.info().priority() <= highest;
  }

  long valueOf(Plan plan, Problem problem) {
    PlanSnapshot snapshot = problem.snapshot();
    Goal goal = problem.goal();
    return switch (kind) {
      case UNPLACED_PODS -> snapshot.pending().stream().filter(this::covers).count() - count(plan.placements()) + count(plan.evictions());
      case KEPT_NODES -> snapshot.nodes().stream().filter(goal::wantsEmpty).mapToLong(goal::savingOf).sum() - goal.saving(snapshot, plan);
      case DISRUPTION -> MOVE_LOSS * count(plan.moves()) + EVICTION_LOSS * count(plan.evictions());
    };
  }

  private long count(List<Step> steps) {
    return steps.stream().map(Step::pod).filter(this::covers).count();
  }

  LinearExpr expression(Variables variables, Goal goal) {
    Stream<PodVariables> pods = variables.pods().stream().filter(pod -> covers(pod.pod()));
    LinearExprBuilder sum = LinearExpr.newBuilder();
    switch (kind) {
      case UNPLACED_PODS -> pods.forEach(pod -> sum.add(pod.unplaced()));
      case KEPT_NODES ->
          variables.keptNodes().forEach((node, kept) -> sum.addTerm(kept, goal.savingOf(variables.hosts().get(node).node())));
      case DISRUPTION -> pods.filter(pod -> !pod.pod().isPending())
          .forEach(pod -> sum.addTerm(pod.stays().not(), MOVE_LOSS).addTerm(pod.unplaced(), EVICTION_LOSS - MOVE_LOSS));
    }
    return sum.build();
  }
}
