package io.berth.whatif.internal.engine;

import io.berth.manifests.Problems;
import io.berth.whatif.internal.input.Progress;
import io.berth.whatif.internal.input.SimulationInput;
import io.berth.whatif.internal.workload.PodHistory.Replica;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.result.PodChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Plays the input of a finished run again, for two questions that the run cannot answer. What would have happened without the applied
 * manifests? Would a pending pod start once the holds have ended? A simulation is deterministic, so the second run equals the first until
 * the two part. It costs as much as the first, so it is made only if its answer can change the report. A job log is not played again.
 *
 * <p>The worlds stay open until this is closed, since a factory may give all of them the plugin that the first run's report still calls.
 */
final class Reruns implements AutoCloseable {
  /** The time for which a hold is followed beyond the run. If it lasts longer, the guess stays. */
  private static final Duration LONGEST_LOOK_AHEAD = Duration.ofDays(1);
  private static final Duration LOOK_AHEAD_STEP = Duration.ofMinutes(5);

  private final SimulationInput input;
  private final Plan plan;
  private final Supplier<World> worlds;
  private final Progress progress;
  private final List<World> opened = new ArrayList<>();

  /** The changes and the incomplete workloads that a control run has too. */
  private record Excuses(Set<PodChange> changes, Set<String> incomplete) {}

  /** Prepares reruns in empty worlds that are set up like that of the first run. */
  Reruns(SimulationInput input, Plan plan, Supplier<World> worlds, Progress progress) {
    this.input = input;
    this.plan = new Plan(plan.script(), plan.log(), plan.until(), _ -> {});
    this.worlds = worlds;
    this.progress = progress;
  }

  /** Takes from the run's report the changes that the manifests have not caused, and a guess that would not come true. */
  void correct(Simulation run) {
    if (plan.log() != null) {
      return;
    }
    if (run.mayListOtherCauses()) {
      rerun(control -> compare(run, control)).ifPresent(excuses -> run.excuse(excuses.changes(), excuses.incomplete()));
    }
    if (run.world().mayHoldsKeepPodsOut() && rerun(again -> again.play(plan) && !mayStartPodAfterHolds(again)).orElse(false)) {
      run.world().dismissHolds();
    }
  }

  /**
   * Returns the answer of a new simulation, or nothing if a plugin or the scheduler has failed in it. The first run has reported the
   * problems of the input. A step of the script that needs the manifests fails in silence.
   */
  private <T> Optional<T> rerun(Function<Simulation, T> question) {
    World world = worlds.get();
    opened.add(world);
    return Optional.ofNullable(Simulation.load(input, world, progress, new Problems())).map(question).filter(_ -> !world.hasFailed());
  }

  /**
   * The changes are compared when the control run has lasted as long as the first, since the manifests may have prolonged that beyond the
   * end of a hold or the like. They may also have shortened it, by starving a Job. So if no end is given, a pod or a workload is excused
   * only if it still waits at the control run's own end.
   */
  private Excuses compare(Simulation run, Simulation control) {
    Duration tolerance = run.world().patience();
    Instant end = run.world().time().now();
    control.playWithoutChanges(plan, plan.until() == null ? end.plus(tolerance) : end);
    Bystanders anyway = control.bystanders();
    if (plan.until() == null) {
      control.runToEnd();
      anyway = anyway.withPending(control.pending(), control.world());
    }
    return new Excuses(run.bystanders().sharedWith(anyway, tolerance), control.incompleteWorkloads());
  }

  private static boolean mayStartPodAfterHolds(Simulation simulation) {
    World world = simulation.world();
    List<Replica> pending = simulation.pending().stream()
        .flatMap(pod -> Stream.ofNullable(simulation.controlPlane().history().replica(pod.getMetadata().getUid()))).toList();
    BooleanSupplier hasStarted = () -> pending.stream().anyMatch(replica -> PodStates.isBound(replica.pod()));
    Instant latest = world.time().now().plus(LONGEST_LOOK_AHEAD);
    while (world.mayHoldsKeepPodsOut()) {
      if (hasStarted.getAsBoolean() || world.time().now().isAfter(latest)) {
        return true;
      }
      world.goTo(world.time().now().plus(LOOK_AHEAD_STEP));
    }
    simulation.settle();
    return hasStarted.getAsBoolean() || !world.isAtRest();
  }

  @Override
  public void close() {
    opened.forEach(World::close);
  }
}
