package io.berth.opsche.solver;

import io.berth.framework.Cancellation;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.snapshot.SnapshotNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A fast, incomplete solver: direct placement, chains of one to three moves, evictions of lower priorities, a tabu search for longer
 * rearrangements, and an ejection search that clears room for large pods and empties nodes. It respects all resources, node-local devices,
 * node affinity, taints, host ports, required pod affinity and anti-affinity, hard topology spread, disruption budgets, cuts and refusals.
 *
 * <p>The tabu search forces further pods onto the 48 emptiest nodes and removes the overloads by swaps. It leaves pods with devices or
 * topology rules where they are. Unless the search is thorough, the ejection search serves only gangs, and pods so large that more than
 * four must leave any node. It stops after up to eight times the effort without an improvement, or at the time limit.
 *
 * <p>It reads no clock. The time limit is converted to a number of search steps, so the same problem gives the same plan on every
 * machine, unless the search is stopped. Immutable and thread-safe.
 */
public final class LocalSearch implements Solver {
  private static final Duration DEFAULT_EFFORT = Duration.ofMillis(3);
  /** The knee of the curve in benchmarks/RESULTS.md. */
  private static final Duration PAPER_EFFORT = Duration.ofMillis(20);
  private static final int EFFORTS_PER_LIMIT = 20;

  private final @Nullable Duration effort;
  private final boolean paperObjective;
  private final boolean thorough;

  /** Creates the solver. */
  public LocalSearch() {
    this(null, false, false);
  }

  private LocalSearch(@Nullable Duration effort, boolean paperObjective, boolean thorough) {
    this.effort = effort;
    this.paperObjective = paperObjective;
    this.thorough = thorough;
  }

  /** Returns a copy whose tabu search takes about this long for each priority, within the time limit. Zero turns that stage off. */
  public LocalSearch withEffort(Duration value) {
    if (value.isNegative()) {
      throw new IllegalArgumentException("the effort must not be negative, but is " + value);
    }
    return new LocalSearch(value, paperObjective, thorough);
  }

  /**
   * Returns a copy that pursues the objective of the OPSche paper: it evicts pods if more pods of the same priority can run instead, and
   * spends up to twenty moves on one more pod. By default it evicts only lower priorities, and spends up to four, unless the pod is so
   * large that more must leave any node. Unless an effort is set, it rises from 3 ms to 20 ms.
   */
  public LocalSearch withPaperObjective() {
    return new LocalSearch(effort, true, thorough);
  }

  /**
   * Returns the search of {@code berth plan}: a copy that spends any number of moves on one more pod, and prefers moves that can be made
   * one after the other. Unless an effort is set, it is a twentieth of the time limit.
   */
  public LocalSearch thorough() {
    return new LocalSearch(effort, paperObjective, true);
  }

  @Override
  public CompletionStage<Plan> solve(Problem problem, Executor work, Cancellation stop) {
    return CompletableFuture.supplyAsync(() -> search(problem, stop), work);
  }

  /** Searches on the calling thread, for example to give another solver a starting point. */
  public Plan search(Problem problem, Cancellation stop) {
    var model = new Model(problem);
    var budget = new WorkBudget(problem.timeLimit(), stop);
    Plan plan = problem.goal().equals(Goal.PLACE_PENDING)
        ? pendingSearch(model, budget).run()
        : new EmptyingSearch(model, budget, effort(problem)).run(thorough);
    return plan.isProvenOptimal() ? plan : plan.endedBy(budget.ranOut() ? Plan.SearchEnd.LIMIT : Plan.SearchEnd.NO_IMPROVEMENT);
  }

  /**
   * Finishes another solver's plan for the same problem, on the calling thread: orders the arrivals and takes back needless moves. If
   * the goal is to place pending pods, the search then continues from that plan.
   *
   * @return the finished plan, or {@link Plan#EMPTY} if the given one violates a constraint
   */
  public Plan improve(Problem problem, Plan start, Cancellation stop) {
    var model = new Model(problem);
    var budget = new WorkBudget(problem.timeLimit(), stop);
    if (problem.goal().equals(Goal.PLACE_PENDING)) {
      return pendingSearch(model, budget).runFrom(start);
    }
    var state = new Assignment(model, budget);
    if (state.tryAll(model.positions(start))) {
      List<SnapshotNode> emptied = problem.goal().emptied(problem.snapshot(), start);
      state.dropNeedlessMoves(node -> !emptied.contains(model.nodes.get(node)));
    }
    return state.toPlan();
  }

  private PendingSearch pendingSearch(Model model, WorkBudget budget) {
    return new PendingSearch(model, budget, effort(model.problem), paperObjective, thorough);
  }

  private long effort(Problem problem) {
    Duration usual = paperObjective ? PAPER_EFFORT : DEFAULT_EFFORT;
    return WorkBudget.steps(effort != null ? effort : thorough ? problem.timeLimit().dividedBy(EFFORTS_PER_LIMIT) : usual);
  }
}
