package io.berth.benchmarks.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.opsche.Setting;
import io.berth.opsche.plan.Plan;
import io.berth.opsche.solver.LocalSearch;
import io.berth.testkit.internal.Sweep;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ExperimentTest {
  private static final Duration LENGTH = Duration.ofMinutes(15);
  private static final Setting SMALL = new Setting(6, 8, 4);

  private static Outcome run(Configuration configuration, Parameters parameters) {
    return new Experiment(SMALL, 1, configuration, parameters).run(LENGTH, new LocalSearch());
  }

  private static Outcome failureMode(String assignment) {
    return run(Configuration.FAILURE, Parameters.DEFAULT.with(assignment));
  }

  @Test
  void eachModeActivatesPlansAndRepeatsExactly() {
    for (Configuration configuration : Sweep.share(Configuration.MAIN)) {
      Outcome outcome = run(configuration, Parameters.DEFAULT);
      assertThat(outcome.activations()).as(configuration.label()).isBetween(1, outcome.solverRuns());
      assertThat(outcome.failed()).isZero();
      assertThat(run(configuration, Parameters.DEFAULT)).isEqualTo(outcome);
    }
  }

  @Test
  void countsEveryCallOfTheGivenSolver() {
    int[] calls = {0};
    Outcome outcome = new Experiment(SMALL, 1, Configuration.PERIODIC, Parameters.DEFAULT).run(LENGTH, (problem, work, stop) -> {
      calls[0]++;
      return CompletableFuture.completedStage(Plan.EMPTY);
    });
    assertThat(outcome.solverRuns()).isPositive().isEqualTo(calls[0]);
    assertThat(outcome.activations()).isZero();
  }

  @Test
  void solvingTimeAndLateReleaseDelayTheHighestPriority() {
    assertThat(failureMode("release=converged").pods(4).latency())
        .isGreaterThan(failureMode("solve-ms=0").pods(4).latency())
        .isLessThan(failureMode("release=timeout").pods(4).latency());
  }

  @Test
  void thePauseLengthensOnlyTheRunsThatPostFilterStarts() {
    assertThat(failureMode("pause-ms=6300")).isEqualTo(failureMode("solve-ms=7000")).satisfies(slow -> {
      assertThat(slow.activations()).isPositive();
      assertThat(slow.failed()).isZero();
    });
    assertThat(run(Configuration.PERIODIC, Parameters.DEFAULT.with("pause-ms=6300")))
        .isEqualTo(run(Configuration.PERIODIC, Parameters.DEFAULT));
  }

  @Test
  void skippedTicksSaveRunsOfThePeriodicModeAlone() {
    Parameters skipping = Parameters.DEFAULT.with("ticks=unchanged");
    Outcome periodic = run(Configuration.PERIODIC, skipping);
    assertThat(periodic.solverRuns()).isLessThan(run(Configuration.PERIODIC, Parameters.DEFAULT).solverRuns());
    assertThat(periodic.activations()).isPositive();
    assertThat(run(Configuration.FAILURE, skipping)).isEqualTo(run(Configuration.FAILURE, Parameters.DEFAULT));
  }

  @Test
  void theAuthorsLatencyLeavesOutReplacementsAndChangesNoDecision() {
    Outcome all = failureMode("latency=all-pods");
    Outcome first = failureMode("latency=first-pods");
    assertThat(first.pods(1).started()).isPositive().isLessThan(all.pods(1).started());
    assertThat(first.pods(Series.ALL_PODS).deleted()).isEqualTo(all.pods(Series.ALL_PODS).deleted());

    Configuration noEvictions = Configuration.BASELINE.withPreemption(false);
    assertThat(run(noEvictions, Parameters.DEFAULT.with("latency=first-pods")).csv()).isEqualTo(run(noEvictions, Parameters.DEFAULT).csv());
  }

  @Test
  void noPodStartsFasterThanOneCycle() {
    assertThat(run(Configuration.BASELINE, Parameters.DEFAULT).pods(4).latency()).isLessThan(0.5);
    assertThat(run(Configuration.BASELINE, Parameters.DEFAULT.with("cycle-ms=500")).pods(4).latency()).isGreaterThan(0.5);
  }

  @Test
  void preemptsLessWithThePlanFirstAndNeverWithoutDefaultPreemption() {
    assertThat(failureMode("post-filter=plan-first").preemptions()).isLessThan(failureMode("post-filter=preemption-first").preemptions());
    assertThat(run(Configuration.FAILURE.withPreemption(false), Parameters.DEFAULT).preemptions()).isZero();
  }
}
