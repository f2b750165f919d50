package io.berth.conformance.histories;

import io.berth.framework.Cancellation;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.PlanSnapshot;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.opsche.solver.LocalSearch;
import io.berth.opsche.solver.Problem;
import io.berth.opsche.solver.Solver;
import io.berth.scenario.World;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The local search behind a script of faults. It ignores cancellation, so its answers also reach runs that have ended. */
final class UnreliableSolver implements Solver {
  private static final Duration AFTER_THE_DEADLINE = Duration.ofSeconds(5);

  private final World world;
  private final Consumer<String> count;
  private final RandomGenerator random;
  private final Queue<NextAnswer> script = new ArrayDeque<>();
  private Plan lastPlan = Plan.EMPTY;

  UnreliableSolver(World world, Consumer<String> count) {
    this.world = world;
    this.count = count;
    this.random = new SplittableRandom(world.seed());
  }

  /** A way to answer. A stale answer is the plan for an earlier problem; a wrong one has steps that are left out or made up. */
  enum Answer {
    RIGHT, LATE, NEVER, STALE, WRONG, RECKLESS, RANDOM, EMPTY, CRASH, THROW
  }

  /** Adds an answer to the script. */
  record NextAnswer(Answer answer, int delayMillis) implements Action.OfTheme {
    @Override
    public void happen(RunningHistory history) {
      history.theme(OpscheRun.class).solver().script.add(this);
    }
  }

  /** Returns the last non-empty plan of the local search, which may not be delivered yet. */
  Plan lastPlan() {
    return lastPlan;
  }

  /** Drops the rest of the script. */
  void recover() {
    script.clear();
  }

  @Override
  public CompletionStage<Plan> solve(Problem problem, Executor work, Cancellation stop) {
    NextAnswer next = script.isEmpty() ? new NextAnswer(Answer.RIGHT, random.nextBoolean() ? 0 : random.nextInt(900)) : script.remove();
    count.accept("solver answers: " + next.answer().name().toLowerCase(Locale.ROOT));
    Plan earlier = lastPlan;
    Plan right = search(problem);
    lastPlan = right.isEmpty() ? earlier : right;
    var due = new CompletableFuture<Plan>();
    Duration delay = next.answer() == Answer.LATE ? AFTER_THE_DEADLINE : Duration.ofMillis(next.delayMillis());
    world.time().schedule(delay, () -> due.complete(right));
    return switch (next.answer()) {
      case RIGHT, LATE -> due;
      case NEVER -> new CompletableFuture<>();
      case STALE -> due.thenApply(plan -> earlier);
      case WRONG -> due.thenApply(plan -> distorted(plan, problem.snapshot()));
      case RECKLESS -> due.thenApply(plan -> reckless(problem.snapshot()));
      case RANDOM -> due.thenApply(plan -> distorted(Plan.EMPTY, problem.snapshot()));
      case EMPTY -> due.thenApply(plan -> Plan.EMPTY);
      case CRASH -> due.thenCompose(plan -> CompletableFuture.failedStage(new IllegalStateException("the solver crashed")));
      case THROW -> throw new IllegalStateException("the solver cannot start");
    };
  }

  /** The plugin survives an exception of the local search, which would hide it among the scripted crashes. */
  private Plan search(Problem problem) {
    try {
      return new LocalSearch().search(problem, Cancellation.NEVER);
    } catch (RuntimeException e) {
      world.violated("exception", "the local search threw " + e);
      return Plan.EMPTY;
    }
  }

  /** Clears a node of lower priorities for one pod, with no regard for budgets, pins or constraints. */
  private Plan reckless(PlanSnapshot snapshot) {
    if (snapshot.nodes().isEmpty()) {
      return Plan.EMPTY;
    }
    SnapshotPod pod = Collections.max(snapshot.pending(), Comparator.comparingInt(it -> it.info().priority()));
    SnapshotNode node = snapshot.nodes().get(random.nextInt(snapshot.nodes().size()));
    Stream<Step> evictions = node.pods().stream().filter(other -> other.info().priority() < pod.info().priority()).map(Step::eviction);
    return Plan.of(Stream.concat(evictions, Stream.of(new Step(pod, node.name()))).toList());
  }

  private Plan distorted(Plan plan, PlanSnapshot snapshot) {
    Map<String, Step> steps = new LinkedHashMap<>();
    plan.steps().stream().filter(step -> random.nextInt(5) > 0).forEach(step -> steps.put(step.pod().uid(), step));
    for (SnapshotPod pod : snapshot.pods()) {
      int index = random.nextInt(snapshot.nodes().size() + 1);
      String to = index < snapshot.nodes().size() ? snapshot.nodes().get(index).name() : pod.isPending() ? "unknown" : "";
      if (random.nextInt(pod.isPending() && plan.isEmpty() ? 2 : 6) == 0 && !to.equals(pod.node())) {
        steps.put(pod.uid(), new Step(pod, to));
      }
    }
    return Plan.of(List.copyOf(steps.values()));
  }
}
