package io.berth.whatif;

import io.berth.opsche.plan.Goal;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import io.berth.whatif.internal.plan.Question;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The goal of a plan and the limits of its search, with the defaults of {@code berth plan}. Immutable. */
public final class PlanRequest {
  private final Goal goal;
  private final @Nullable Solver solver;
  private final Duration timeLimit;
  private final int maxMoves;
  private final Set<Pin> alsoMove;

  private PlanRequest(Goal goal, @Nullable Solver solver, Duration timeLimit, int maxMoves, Set<Pin> alsoMove) {
    this.goal = goal;
    this.solver = solver;
    this.timeLimit = timeLimit;
    this.maxMoves = maxMoves;
    this.alsoMove = alsoMove;
  }

  /** Returns a request for this goal. */
  public static PlanRequest of(Goal goal) {
    return new PlanRequest(goal, null, Problem.DEFAULT_TIME_LIMIT, Integer.MAX_VALUE, Set.of());
  }

  /** Returns a copy with another solver than the local search. */
  public PlanRequest withSolver(Solver other) {
    return new PlanRequest(goal, other, timeLimit, maxMoves, alsoMove);
  }

  /** Returns a copy with this positive limit for one run of the solver. */
  public PlanRequest withTimeLimit(Duration limit) {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("the time limit " + limit + " is not positive");
    }
    return new PlanRequest(goal, solver, limit, maxMoves, alsoMove);
  }

  /** Returns a copy whose plan moves or evicts at most so many running pods. */
  public PlanRequest withMaxMoves(int moves) {
    if (moves < 0) {
      throw new IllegalArgumentException("the number of moves " + moves + " is negative");
    }
    return new PlanRequest(goal, solver, timeLimit, moves, alsoMove);
  }

  /** Returns a copy whose plan may also move the pods that stay for these reasons. */
  public PlanRequest alsoMoving(Set<Pin> reasons) {
    return new PlanRequest(goal, solver, timeLimit, maxMoves, Set.copyOf(reasons));
  }

  Question question(boolean ignoreVolumes) {
    Set<Pin> lifted = new HashSet<>(alsoMove);
    if (ignoreVolumes) {
      lifted.add(Pin.VOLUME_CLAIM);
    }
    // A person can wait longer than a scheduling cycle.
    Solver chosen = solver == null ? new LocalSearch().withEffort(timeLimit.dividedBy(20)) : solver;
    return new Question(goal, chosen, timeLimit, maxMoves, lifted);
  }
}
