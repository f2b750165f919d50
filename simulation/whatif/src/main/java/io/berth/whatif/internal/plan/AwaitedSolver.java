package io.berth.whatif.internal.plan;

import io.berth.framework.Cancellation;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import io.berth.simulator.VirtualTime;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A solver that may answer from any thread, joined to a simulation that has only one. Its tasks and its answer go into an inbox, which the
 * simulation's thread empties. While the inbox is empty, virtual time follows real time, so that the planner's time limit takes effect.
 */
final class AwaitedSolver implements Solver {
  private final Solver solver;
  private final VirtualTime time;
  private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();

  AwaitedSolver(Solver solver, VirtualTime time) {
    this.solver = solver;
    this.time = time;
  }

  @Override
  public CompletionStage<Plan> solve(Problem problem, Executor work, Cancellation stop) {
    return solver.solve(problem, inbox::add, stop).whenCompleteAsync((plan, failure) -> {}, inbox::add);
  }

  /**
   * Runs the simulation until the search is complete.
   *
   * @throws CancellationException if the thread is interrupted
   */
  void runUntilDone(Future<?> search) {
    for (time.run(); !search.isDone(); time.run()) {
      Runnable task = inbox.poll();
      if (task == null) {
        awaitTaskOrTimer();
      } else {
        task.run();
      }
    }
  }

  private void awaitTaskOrTimer() {
    Duration untilTimer = Duration.between(time.now(), time.nextEvent().orElseThrow());
    long start = System.nanoTime();
    try {
      Runnable task = inbox.poll(TimeUnit.NANOSECONDS.convert(untilTimer), TimeUnit.NANOSECONDS);
      if (task == null) {
        time.advance(untilTimer);
      } else {
        time.advance(Duration.ofNanos(Math.min(System.nanoTime() - start, untilTimer.toNanos())));
        task.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while waiting for the solver");
    }
  }
}
