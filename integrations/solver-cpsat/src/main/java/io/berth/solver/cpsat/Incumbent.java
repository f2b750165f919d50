package io.berth.solver.cpsat;

import io.berth.opsche.plan.Plan;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.solver.Problem;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The best plans of a run. A phase that maximises placed pods ignores moves, and the next one may run out of time before it has taken the
 * needless ones back. Such a plan guides the search, but is returned only with a proof.
 */
final class Incumbent {
  /** The moves that an unproven plan may add to the starting plan, for each further pod that it places or node that it empties. */
  static final int MOVES_PER_GAIN = 10;

  private final Problem problem;
  private final List<Objective> objectives;
  private final Plan start;
  private final Consumer<Plan> listener;
  private Plan best;
  private Plan bestWithinBound;

  Incumbent(Problem problem, List<Objective> objectives, List<Plan> starts, Consumer<Plan> listener) {
    this.problem = problem;
    this.objectives = objectives;
    start = Collections.min(starts, Comparator.comparing(this::values, Arrays::compare));
    this.listener = listener;
    best = start;
    bestWithinBound = start;
    listener.accept(start);
  }

  Plan best() {
    return best;
  }

  Plan bestWithinBound() {
    return bestWithinBound;
  }

  void offer(Plan plan) {
    if (Arrays.compare(values(plan), values(best)) < 0) {
      best = plan;
      if (optionalMoves(plan) <= optionalMoves(start) + MOVES_PER_GAIN * Math.max(1, gain(plan))) {
        bestWithinBound = plan;
        listener.accept(plan);
      }
    }
  }

  private long[] values(Plan plan) {
    return objectives.stream().mapToLong(objective -> objective.valueOf(plan, problem)).toArray();
  }

  private long gain(Plan plan) {
    int nodes = problem.goal().emptied(problem.snapshot(), plan).size() - problem.goal().emptied(problem.snapshot(), start).size();
    return Math.max(0, nodes) + objectives.stream()
        .filter(objective -> objective.kind() == Objective.Kind.UNPLACED_PODS)
        .mapToLong(objective -> Math.max(0, objective.valueOf(start, problem) - objective.valueOf(plan, problem)))
        .sum();
  }

  private long optionalMoves(Plan plan) {
    List<String> emptied = problem.goal().emptied(problem.snapshot(), plan).stream().map(SnapshotNode::name).toList();
    return plan.victims().stream().filter(step -> !emptied.contains(step.from())).count();
  }
}
