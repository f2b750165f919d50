package io.berth.opsche.solver.internal;

import io.berth.framework.Cancellation;
import io.berth.framework.Handle;
import io.berth.framework.Timers;
import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.model.PodInfo;
import io.berth.opsche.internal.PlanChecks;
import io.berth.opsche.plan.Cut;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.plan.internal.Validator;
import io.berth.opsche.plan.internal.Verdict;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.snapshot.internal.SnapshotReader;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import io.berth.opsche.solver.StopSignal;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.ComingRoom;
import io.berth.services.internal.room.StartCheck;
import io.berth.services.internal.room.TrialView;
import io.berth.services.internal.room.TrialView.Assumption;
import io.berth.services.internal.room.UnreleasedPods;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The loop that produces a valid plan: solve, validate against a fresh snapshot, and solve again with what the Filter plugins or the
 * victim rules have rejected. A stale plan is discarded, never repaired. Call it on the scheduler's thread.
 */
public final class Planner {
  /** The largest number of solver runs for one plan. */
  public static final int MAX_ROUNDS = 8;

  /** The time after its limit at which a solver is stopped. After twice as long again, its answer is no longer awaited. */
  static final Duration GRACE = Duration.ofSeconds(1);

  /** A pod that is rejected this often is left as it is, so that the rest of the plan can succeed. */
  private static final int MAX_REJECTIONS_OF_POD = 4;

  private final Handle handle;
  private final LikelyMistakes mistakes;
  private final Supplier<QueueRules> queueRules;
  private final UnreleasedPods unreleased;
  private final ComingRoom coming;
  private final Validator validator;
  private final Solver solver;
  private boolean searching;

  /** Creates a planner that validates with snapshots of the reader. */
  public Planner(Handle handle, SnapshotReader reader, Solver solver) {
    this.handle = handle;
    this.mistakes = LikelyMistakes.of(handle);
    SchedulerServices services = SchedulerServices.of(handle);
    this.queueRules = services.queueRules;
    this.unreleased = services.unreleased;
    this.coming = ComingRoom.of(handle);
    this.validator = new Validator(handle, reader);
    this.solver = solver;
  }

  /** The way in which planning ended. */
  public enum Kind {
    /** A plan passed validation. */
    VALID,
    /** The solver found no plan. */
    NO_PLAN,
    /** The last plan failed validation. */
    REJECTED,
    /** The solver crashed, gave a malformed answer, or gave none in time. */
    FAILED,
    /** The caller cancelled the run. */
    CANCELLED
  }

  /**
   * The end of planning.
   *
   * @param kind how it ended
   * @param plan the validated plan; empty for the other kinds
   * @param reason why there is no plan; empty if there is one
   * @param solverRuns the number of calls of the solver
   */
  public record Result(Kind kind, Plan plan, String reason, int solverRuns) {}

  /** Plans without cancellation or callbacks. */
  public CompletionStage<Result> plan(Problem problem) {
    return plan(problem, Cancellation.NEVER, () -> {}, () -> {});
  }

  /**
   * Starts planning. The stage always completes normally, in bounded time, in a later task of the scheduler's thread. A valid plan is
   * delivered in the task that validated it, so a dependent action sees the cluster that was validated. Logs a warning if the goal names a
   * node that the snapshot lacks.
   *
   * @param onSolving called before each solver run
   * @param onValidating called before each validation
   */
  public CompletionStage<Result> plan(Problem problem, Cancellation cancellation, Runnable onSolving, Runnable onValidating) {
    List<String> unknown = problem.goal().unknownNodes(problem.snapshot());
    if (!unknown.isEmpty()) {
      mistakes.warn("the goal " + problem.goal() + " names nodes that the snapshot lacks, so they are ignored: "
          + String.join(", ", unknown) + "; use the names that kubectl get nodes prints");
    }
    var attempts = new Attempts(problem.goal(), cancellation, onSolving, onValidating);
    List<List<PodInfo>> ranks = ranksOfJobs(problem);
    if ((problem.snapshot().gangs().isEmpty() && ranks.size() <= 1) || !problem.goal().nodes().isEmpty()) {
      return attempts.solve(problem, Set.of());
    }
    onSolving.run();
    return new GangPlanning(handle, problem, ranks, attempts).start();
  }

  /** Returns one pod of each waiting job, in the ranks of their quotas. */
  private List<List<PodInfo>> ranksOfJobs(Problem problem) {
    PlanSnapshot snapshot = problem.snapshot();
    List<PodInfo> jobs =
        Stream.concat(snapshot.pending().stream(), snapshot.gangs().stream().map(members -> members.get(0))).map(SnapshotPod::info)
            .toList();
    return problem.goal().equals(Goal.PLACE_PENDING) ? queueRules.get().ownersFirst(jobs) : List.of(jobs);
  }

  /** Validates a plan that no solver has made. */
  public Result validate(Plan plan, Goal goal, int maxMoves, Cancellation cancellation) {
    Verdict verdict = verdictOn(plan, goal, maxMoves, cancellation);
    return verdict instanceof Verdict.Rejected rejected
        ? new Result(Kind.REJECTED, Plan.EMPTY, rejected.check() + ": " + rejected.reason(), 0)
        : new Result(Kind.VALID, ((Verdict.Valid) verdict).plan(), "", 0);
  }

  private Verdict verdictOn(Plan plan, Goal goal, int maxMoves, Cancellation cancellation) {
    int moves = plan.victims().size();
    return moves > maxMoves
        ? new Verdict.Rejected(PlanChecks.IMPROVEMENT, "the plan's number of moves is " + moves + ", and the limit is " + maxMoves,
            List.of())
        : validator.validate(plan, goal, cancellation);
  }

  /** Returns whether the planner is searching for a gang's domain just now. Its trials must not be held back as pods are. */
  public boolean isSearching() {
    return searching;
  }

  private final class Attempts implements GangPlanning.Attempts {
    private final Goal goal;
    private final Cancellation cancellation;
    private final Runnable onSolving;
    private final Runnable onValidating;

    Attempts(Goal goal, Cancellation cancellation, Runnable onSolving, Runnable onValidating) {
      this.goal = goal;
      this.cancellation = cancellation;
      this.onSolving = onSolving;
      this.onValidating = onValidating;
    }

    @Override
    public CompletionStage<Result> solve(Problem problem, Set<SnapshotPod> required) {
      var run = new Run(required, cancellation, onSolving, onValidating);
      run.solve(problem);
      return run.result;
    }

    @Override
    public Result confirm(Plan plan) {
      onValidating.run();
      return validate(plan, goal, Integer.MAX_VALUE, cancellation);
    }

    @Override
    public void later(Runnable task) {
      onSolving.run(); // a validation ends with its task, and a blocking run must go on blocking
      handle.schedulingExecutor().execute(() -> {
        searching = true;
        try {
          task.run();
        } finally {
          searching = false;
        }
      });
    }
  }

  private final class Run {
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final Map<String, Integer> rejections = new HashMap<>();
    private final VictimRuleAnswers refusals = new VictimRuleAnswers(validator);
    /** True if ended pods still had claims when the run began. No node shows their release. */
    private final boolean awaitedRelease = !unreleased.all().isEmpty();
    private final Set<SnapshotPod> required;
    private final Cancellation cancellation;
    private final Runnable onSolving;
    private final Runnable onValidating;
    private String lastRejection = "";
    private int rounds;

    Run(Set<SnapshotPod> required, Cancellation cancellation, Runnable onSolving, Runnable onValidating) {
      this.required = required;
      this.cancellation = cancellation;
      this.onSolving = onSolving;
      this.onValidating = onValidating;
    }

    void solve(Problem problem) {
      rounds++;
      onSolving.run();
      callSolver(problem).whenCompleteAsync((plan, failure) -> {
        if (cancellation.isCancelled()) {
          end(Kind.CANCELLED, String.valueOf(cancellation.reason()));
        } else if (failure != null) {
          solverFailed(failure);
        } else {
          try {
            validate(problem, plan);
          } catch (RuntimeException e) {
            end(Kind.FAILED, "the plan could not be validated: " + e);
          }
        }
      }, handle.schedulingExecutor());
    }

    /** A {@link SolverException} explains itself. Any other exception is a bug, which needs its stack. Failed runs back off. */
    private void solverFailed(Throwable failure) {
      Throwable cause = failure instanceof CompletionException ? Objects.requireNonNullElse(failure.getCause(), failure) : failure;
      if (!(cause instanceof SolverException || cause instanceof CancellationException)) {
        LoggerFactory.getLogger(Planner.class).error("the solver of plugin {} failed", SnapshotReader.PLUGIN, cause);
      }
      end(Kind.FAILED, "the solver failed: " + (cause instanceof SolverException ? cause.getMessage() : cause.toString()));
    }

    private CompletionStage<Plan> callSolver(Problem problem) {
      var answer = new CompletableFuture<Plan>();
      var stop = new StopSignal();
      Timers.Timer overdue = handle.timers().schedule(problem.timeLimit().plus(GRACE), () -> stop.fire("the time limit has passed"));
      Timers.Timer abandoned = handle.timers().schedule(problem.timeLimit().plus(GRACE.multipliedBy(3)),
          () -> answer.completeExceptionally(new SolverException("no answer within the time limit")));
      cancellation.onCancel(() -> {
        stop.fire("the run was cancelled");
        answer.complete(Plan.EMPTY);
      });
      CompletableFuture.completedStage(problem)
          .thenCompose(given -> solver.solve(given, handle.workExecutor(), stop))
          .handle((plan, failure) -> failure == null ? answer.complete(plan) : answer.completeExceptionally(failure));
      return answer.whenComplete((plan, failure) -> {
        overdue.cancel();
        abandoned.cancel();
      });
    }

    private void validate(Problem problem, Plan plan) {
      if (plan.isEmpty()) {
        String reason = lastRejection.isEmpty() ? "the solver found no plan" : "the solver found no other plan after " + lastRejection;
        result.complete(new Result(Kind.NO_PLAN, withProofOf(plan, Plan.EMPTY), reason, rounds));
        return;
      }
      if (!plan.placements().stream().map(Step::pod).collect(Collectors.toSet()).containsAll(required)) {
        end(Kind.NO_PLAN, "the solver found no plan for a whole gang" + (lastRejection.isEmpty() ? "" : " after " + lastRejection));
        return;
      }
      onValidating.run();
      Verdict verdict = verdictOn(plan, problem.goal(), problem.maxMoves(), cancellation);
      if (verdict instanceof Verdict.Valid valid && isOvertaken(valid.plan(), problem)) {
        end(Kind.REJECTED, PlanChecks.ORDER + ": room has come free during the search, so no pod needs to be evicted");
      } else if (verdict instanceof Verdict.Valid valid) {
        result.complete(new Result(Kind.VALID, withProofOf(plan, valid.plan()), "", rounds));
      } else if (verdict instanceof Verdict.Rejected rejected) {
        lastRejection = rejected.check() + ": " + rejected.reason();
        if (rounds == MAX_ROUNDS || new HashSet<>(problem.cuts()).containsAll(rejected.cuts())) {
          end(Kind.REJECTED, lastRejection);
        } else if (rejected.check().equals(PlanChecks.VICTIM_RULES)) {
          boolean learned = refusals.learn(rejected.cuts(), problem.snapshot());
          solve(problem.withRefusals(refusals.list()).plusCuts(learned ? List.of() : widened(rejected.cuts(), plan, problem.snapshot())));
        } else {
          solve(withoutWaitingPods(problem, rejected).plusCuts(widened(rejected.cuts(), plan, problem.snapshot())));
        }
      }
    }

    /** Leaves out all pods for which room is coming free, or each round could be spent on another. */
    private Problem withoutWaitingPods(Problem problem, Verdict.Rejected rejected) {
      PlanSnapshot snapshot = problem.snapshot();
      if (!rejected.check().equals(PlanChecks.ORDER) || !problem.goal().equals(Goal.PLACE_PENDING)) {
        return problem;
      }
      Set<String> nodes = snapshot.nodes().stream().map(SnapshotNode::name).collect(Collectors.toSet());
      return problem.withSnapshot(snapshot.withPending(snapshot.pending().stream()
          .filter(pod -> coming.waitOf(pod.info()).isEmpty()).collect(Collectors.toMap(pod -> pod, pod -> nodes))));
    }

    /** Returns whether room may have come free since the problem's snapshot, and the planned pods now fit without victims. */
    private boolean isOvertaken(Plan plan, Problem problem) {
      if (!problem.goal().equals(Goal.PLACE_PENDING) || plan.victims().isEmpty() || !required.isEmpty()) {
        return false;
      }
      boolean hasMoreRoom = awaitedRelease || handle.planning().currentSnapshot().nodes().stream().anyMatch(node -> {
        SnapshotNode earlier = problem.snapshot().node(node.name());
        return earlier == null || earlier.info().pods().stream().anyMatch(pod -> node.pod(pod.uid()) == null);
      });
      List<PodInfo> pending = plan.placements().stream().map(step -> step.pod().info()).toList();
      return hasMoreRoom && StartCheck.withoutVictims(handle, pending, null, TrialView.REAL.assuming(Assumption.ONLY_A_CHECK)).isSuccess();
    }

    /** Cuts can exclude valid plans, so only a proof from the first round holds for the caller's problem. */
    private Plan withProofOf(Plan answer, Plan validated) {
      return validated.endedBy(answer.isProvenOptimal() && rounds > 1 ? Plan.SearchEnd.NO_IMPROVEMENT : answer.searchEnd());
    }

    private List<Cut> widened(List<Cut> cuts, Plan plan, PlanSnapshot snapshot) {
      List<Cut> all = new ArrayList<>(cuts);
      List<String> planned = plan.steps().stream().map(step -> step.pod().uid()).toList();
      for (String pod : cuts.stream().map(Cut::pod).distinct().filter(planned::contains).toList()) {
        if (rejections.merge(pod, 1, Integer::sum) >= MAX_REJECTIONS_OF_POD) {
          snapshot.nodes().forEach(node -> all.add(new Cut(pod, node.name(), List.of())));
        }
      }
      return all;
    }

    private void end(Kind kind, String reason) {
      result.complete(new Result(kind, Plan.EMPTY, reason, rounds));
    }
  }
}
