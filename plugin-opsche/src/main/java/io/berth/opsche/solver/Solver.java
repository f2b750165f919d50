package io.berth.opsche.solver;

import io.berth.framework.Cancellation;
import io.berth.opsche.plan.Plan;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** An optimiser that proposes plans. A proposal need not be right: every plan is validated before anything is evicted. */
@FunctionalInterface
public interface Solver {
  /**
   * Starts a search. Called on the scheduler's thread, so it must return at once.
   *
   * @param work the executor for the search. In a simulation, virtual time stands still while one of its tasks runs
   * @param stop fires when the run is cancelled or overdue; the solver should then complete with its best plan so far
   * @return the plan, or {@link Plan#EMPTY} if none was found; a failed stage counts as no plan
   */
  CompletionStage<Plan> solve(Problem problem, Executor work, Cancellation stop);

  /**
   * Runs a search on the calling thread and waits for its plan, as a test does. The plan is not validated.
   *
   * @throws java.util.concurrent.CompletionException if the search fails
   */
  default Plan solveNow(Problem problem) {
    return solve(problem, Runnable::run, Cancellation.NEVER).toCompletableFuture().join();
  }
}
