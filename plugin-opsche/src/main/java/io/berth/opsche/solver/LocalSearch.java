package io.berth.opsche.solver;

import io.berth.framework.Cancellation;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A fast, incomplete solver: direct placement, then chains of one to three moves, then evictions of lower priorities. It respects all
 * resources, node-local devices, node affinity, taints, host ports, required pod affinity and anti-affinity, hard topology spread,
 * disruption budgets and cuts.
 *
 * <p>It reads no clock. The time limit is converted to a number of search steps, so the same problem gives the same plan on every
 * machine, unless the search is stopped. Stateless and thread-safe.
 */
public final class LocalSearch implements Solver {
  /** Creates the solver. */
  public LocalSearch() {}

  @Override
  public CompletionStage<Plan> solve(Problem problem, Executor work, Cancellation stop) {
    return CompletableFuture.supplyAsync(() -> search(problem, stop), work);
  }

  /** Searches on the calling thread, for example to give another solver a starting point. */
  public Plan search(Problem problem, Cancellation stop) {
    var model = new Model(problem);
    var budget = new WorkBudget(problem.timeLimit(), stop);
    return problem.goal().equals(Goal.PLACE_PENDING) ? new PendingSearch(model, budget).run() : new EmptyingSearch(model, budget).run();
  }
}
