package io.berth.solver.cpsat;

import com.google.ortools.sat.CpModel;
import com.google.ortools.sat.CpSolver;
import com.google.ortools.sat.CpSolverStatus;
import com.google.ortools.sat.SatParameters;
import io.berth.framework.Cancellation;
import io.berth.opsche.plan.Goal;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.StopSignal;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run: a CP-SAT search for each objective in turn. The local search checks and completes each solution, so the incumbent is a whole
 * plan for all tiers at any moment. A phase is proven if the incumbent reaches the optimum of the phase's model.
 */
final class LexicographicSearch {
  private static final Logger LOG = LoggerFactory.getLogger(CpSatSolver.class);
  /** Beyond this many pairs of a pod and a node, a model takes gigabytes and its presolve takes minutes. */
  private static final long MAX_PAIRS = 250_000;
  /** The tabu search of the warm start gets this fraction of the time limit. */
  private static final int WARM_START_DIVISOR = 25;
  private static final Duration MAX_EFFORT = Duration.ofSeconds(1);
  /** The effort of {@code berth plan} with its defaults. */
  private static final Duration MAX_FIRST_EFFORT = Duration.ofMillis(100);

  private final Problem problem;
  private final CpSatSolver.Settings settings;
  private final Cancellation stop;
  private final List<Objective> objectives;
  private final TimeSplit time;
  private final LocalSearch localSearch;
  private final long startNanos = System.nanoTime();
  private double deterministicSeconds;
  private boolean cutShort;

  LexicographicSearch(Problem problem, CpSatSolver.Settings settings, Cancellation stop) {
    this.problem = problem;
    this.settings = settings;
    this.stop = stop;
    objectives = Objective.of(problem);
    time = new TimeSplit((double) problem.timeLimit().toMillis() / 1e3, settings.alpha(), objectives.size());
    Duration effort = Collections.min(List.of(MAX_EFFORT, problem.timeLimit().dividedBy(WARM_START_DIVISOR)));
    localSearch = new LocalSearch().withPaperObjective().withEffort(effort);
  }

  Plan run() {
    Problem half = problem.withTimeLimit(problem.timeLimit().dividedBy(2).plusNanos(1));
    Duration effort = Collections.min(List.of(MAX_FIRST_EFFORT, half.timeLimit().dividedBy(WARM_START_DIVISOR)));
    List<Plan> starts =
        List.of(new LocalSearch().search(problem, stop), new LocalSearch().thorough().withEffort(effort).search(half, stop));
    var incumbent = new Incumbent(problem, objectives, starts, settings.listener());
    if (problem.goal().equals(Goal.PLACE_PENDING)) {
      incumbent.offer(localSearch.search(problem, stopOrTimeOut()));
    }
    long pairs = problem.snapshot().pods().stream().filter(pod -> pod.pin() == null).count() * problem.snapshot().nodes().size();
    if (pairs > MAX_PAIRS) {
      LOG.warn("CP-SAT is skipped and the local search's plan is used: pods times nodes is {}, and the limit is {}", pairs, MAX_PAIRS);
      return incumbent.bestWithinBound();
    }
    var formulation = new Formulation(problem);
    boolean proven = true;
    for (int phase = 0; phase < objectives.size(); phase++) {
      proven &= objectives.get(phase).valueOf(incumbent.best(), problem) == 0 || solve(phase, formulation, incumbent);
    }
    Plan.SearchEnd end = cutShort ? Plan.SearchEnd.LIMIT : Plan.SearchEnd.NO_IMPROVEMENT;
    return proven ? incumbent.best().asProvenOptimal() : incumbent.bestWithinBound().endedBy(end);
  }

  /** Returns whether the incumbent is proven optimal for the phase afterwards. */
  private boolean solve(int phase, Formulation formulation, Incumbent incumbent) {
    if (stop.isCancelled() || limit(phase) == 0) {
      cutShort = true;
      return false;
    }
    var model = new CpModel();
    Variables variables = formulation.build(model, objectives.subList(0, phase + 1), incumbent.best());
    CpSolver solver = newSolver(limit(phase));
    CpSolverStatus status = solveUntilStopped(solver, model);
    deterministicSeconds += solver.response().getDeterministicTime();
    if (status == CpSolverStatus.MODEL_INVALID) {
      throw new IllegalStateException("CP-SAT rejects the model; use the local search: " + model.validate().lines().findFirst().orElse(""));
    }
    cutShort |= status == CpSolverStatus.FEASIBLE || status == CpSolverStatus.UNKNOWN;
    if (status != CpSolverStatus.OPTIMAL && status != CpSolverStatus.FEASIBLE) {
      return false;
    }
    Objective objective = objectives.get(phase);
    long found = Math.round(solver.objectiveValue());
    if (found < objective.valueOf(incumbent.best(), problem)) {
      incumbent.offer(localSearch.improve(problem, variables.toPlan(solver::booleanValue), stopOrTimeOut()));
    }
    return status == CpSolverStatus.OPTIMAL && formulation.isComplete() && objective.valueOf(incumbent.best(), problem) == found;
  }

  /** The local search counts its own steps only, so it must be told when the run's time on the wall clock is over. */
  private Cancellation stopOrTimeOut() {
    var signal = new StopSignal();
    stop.onCancel(() -> signal.fire("the run was stopped"));
    if (!settings.deterministic()) {
      CompletableFuture.delayedExecutor((long) (1e3 * limit(objectives.size() - 1)), TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> signal.fire("the time limit has passed"));
    }
    return signal;
  }

  private double limit(int phase) {
    return time.limit(phase, settings.deterministic() ? deterministicSeconds : (double) (System.nanoTime() - startNanos) / 1e9);
  }

  private CpSolver newSolver(double seconds) {
    var solver = new CpSolver();
    SatParameters.Builder parameters = solver.getParameters().setNumWorkers(settings.workers()).setCatchSigintSignal(false);
    // Probing takes most of a short limit, and proofs come from the full linear relaxation.
    parameters.setCpModelProbingLevel(0).setSymmetryLevel(0).setMaxPresolveIterations(1).setLinearizationLevel(2);
    if (settings.workers() > 1) {
      parameters.addExtraSubsolvers("max_lp");
    }
    if (settings.deterministic()) {
      parameters.setMaxDeterministicTime(seconds).setInterleaveSearch(settings.workers() > 1);
    } else {
      parameters.setMaxTimeInSeconds(seconds);
    }
    return solver;
  }

  /** CP-SAT ignores a stop that comes before its search has begun. The first log line comes after that, and repeats the check. */
  private CpSolverStatus solveUntilStopped(CpSolver solver, CpModel model) {
    stop.onCancel(solver::stopSearch);
    solver.getParameters().setLogSearchProgress(true).setLogToStdout(false);
    solver.setLogCallback(line -> {
      LOG.trace("{}", line);
      if (stop.isCancelled()) {
        solver.stopSearch();
      }
    });
    return solver.solve(model);
  }
}
