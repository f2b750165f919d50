package io.berth.whatif;

import static java.util.Objects.requireNonNull;

import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.internal.MoveLimit;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import io.berth.whatif.internal.plan.Question;
import io.berth.whatif.internal.plan.Savings;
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
  private final @Nullable Savings savings;
  private final @Nullable OpscheArgs plugin;
  final boolean afterScheduling;

  private PlanRequest(
      Goal goal, @Nullable Solver solver, Duration timeLimit, int maxMoves, Set<Pin> alsoMove, @Nullable Savings savings,
      boolean afterScheduling, @Nullable OpscheArgs plugin) {
    this.plugin = plugin;
    this.afterScheduling = afterScheduling;
    this.savings = savings;
    this.goal = goal;
    this.solver = solver;
    this.timeLimit = timeLimit;
    this.maxMoves = maxMoves;
    this.alsoMove = alsoMove;
  }

  /** Returns a request for this goal. */
  public static PlanRequest of(Goal goal) {
    return new PlanRequest(goal, null, Problem.DEFAULT_TIME_LIMIT, Integer.MAX_VALUE, Set.of(), null, false, null);
  }

  /**
   * Returns a copy whose plan starts where {@link WhatIf#run} ends. Use it for manifests whose workloads have no pods yet. The plan then
   * names simulated pods, so its steps suit no real cluster.
   */
  public PlanRequest afterScheduling() {
    return new PlanRequest(goal, solver, timeLimit, maxMoves, alsoMove, savings, true, plugin);
  }

  /**
   * Returns a copy with another solver than the local search. It may answer from a thread of its own. It is then asked to stop a second
   * after the time limit, and without an answer two seconds later the result is a {@code failure()}.
   */
  public PlanRequest withSolver(Solver other) {
    return new PlanRequest(goal, other, timeLimit, maxMoves, alsoMove, savings, afterScheduling, plugin);
  }

  /** Returns a copy with this positive limit for one run of the solver. */
  public PlanRequest withTimeLimit(Duration limit) {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("the time limit " + limit + " is not positive");
    }
    return new PlanRequest(goal, solver, limit, maxMoves, alsoMove, savings, afterScheduling, plugin);
  }

  /** Returns a copy whose plan moves or evicts at most so many running pods. */
  public PlanRequest withMaxMoves(int moves) {
    if (moves < 0) {
      throw new IllegalArgumentException("the number of moves " + moves + " is negative");
    }
    return new PlanRequest(goal, solver, timeLimit, moves, alsoMove, savings, afterScheduling, plugin);
  }

  /**
   * Returns a copy whose plan may also move kinds of pods that it leaves alone by default. A {@link Pin} is a reason why a pod must stay on
   * its node: with {@link Pin#JOB}, for example, the pods of Jobs may move too. With {@link Pin#LAST_READY}, a plan may evict all ready
   * pods of a workload with several replicas.
   *
   * @param reasons the reasons to disregard, out of {@link Pin#LIFTABLE}; they replace those of an earlier call
   */
  public PlanRequest alsoMoving(Set<Pin> reasons) {
    return new PlanRequest(goal, solver, timeLimit, maxMoves, Set.copyOf(reasons), savings, afterScheduling, plugin);
  }

  /**
   * Returns a copy whose plan {@link io.berth.opsche.Opsche#submit(java.util.Map)} will take, in a scheduler with the same configuration
   * and plugins. The victim rules are then asked also for a move that only empties a node, with the pod's replacement as the preemptor.
   * System pods stay, and pods with claims move only with the gate {@code DRAPreemption}.
   *
   * <p>Cordon the nodes to be emptied before you submit the plan. The scheduler may still refuse it if the cluster has changed, or if it
   * protects pods because of its earlier evictions.
   *
   * @param args the plugin's arguments. The plan keeps to {@code maxMoves}, {@code maxEvictionsPerMinute} and {@code protectServices}, and
   *     {@code movable} takes the place of {@link #alsoMoving}
   */
  public PlanRequest forSubmission(OpscheArgs args) {
    return new PlanRequest(goal, solver, timeLimit, maxMoves, alsoMove, savings, afterScheduling, requireNonNull(args, "args"));
  }

  /** Returns a copy that empties the nodes with the most capacity in total, instead of the most nodes. The goal must empty nodes. */
  public PlanRequest savingCapacity() {
    return saving(new Savings(null));
  }

  /**
   * Returns a copy that empties the nodes with the highest total price, instead of as many nodes as possible. The goal must empty nodes.
   *
   * @param label the node label whose value is the node's price, as a number
   */
  public PlanRequest savingPrice(String label) {
    return saving(new Savings(label));
  }

  private PlanRequest saving(Savings measure) {
    if (goal.equals(Goal.PLACE_PENDING)) {
      throw new IllegalStateException("only a goal that empties nodes can prefer a saving");
    }
    return new PlanRequest(goal, solver, timeLimit, maxMoves, alsoMove, measure, afterScheduling, plugin);
  }

  Question question(boolean ignoreVolumes) {
    Solver chosen = solver == null ? new LocalSearch().thorough() : solver;
    if (plugin != null) {
      return new Question(goal, chosen, timeLimit, Math.min(maxMoves, MoveLimit.of(plugin).moves()), plugin.movable(), savings, plugin);
    }
    Set<Pin> lifted = new HashSet<>(alsoMove);
    if (ignoreVolumes) {
      lifted.add(Pin.VOLUME_CLAIM);
    }
    return new Question(goal, chosen, timeLimit, maxMoves, lifted, savings, null);
  }
}
