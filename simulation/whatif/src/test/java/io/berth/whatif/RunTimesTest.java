package io.berth.whatif;

import io.berth.whatif.result.SimulationResult;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class RunTimesTest {
  private static final String NODE = """
      apiVersion: v1
      kind: Node
      metadata: {name: n1}
      status: {allocatable: {cpu: '64', memory: 64Gi, pods: '110', nvidia.com/gpu: '8'}}
      ---
      apiVersion: scheduling.run.ai/v2
      kind: Queue
      metadata: {name: ml}
      spec: {resources: {gpu: {quota: 8, limit: -1}, cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}
      """;

  private static String job(String name, int pods, int gpus, String runTime, String jobField, String podField) {
    return """
        ---
        apiVersion: batch/v1
        kind: Job
        metadata: {name: %s, annotations: {kai.scheduler/batch-min-member: '%d'}}
        spec:
          parallelism: %d
          completions: %d
          backoffLimit: 0
          %s
          template:
            metadata: {labels: {kai.scheduler/queue: ml}, annotations: {%s}}
            spec:
              restartPolicy: Never
              schedulerName: berth
              %s
              containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: '%d'}}}]
        """.formatted(name, pods, pods, pods, jobField, runTime.isEmpty() ? "" : "berth.io/simulated-run-time: '" + runTime + "'", podField,
        gpus);
  }

  private static String job(String name, int pods, int gpus, String runTime) {
    return job(name, pods, gpus, runTime, "", "");
  }

  private static WhatIf firstThenSecond(String first, String second) {
    return cluster(first).applyText(second).until(Duration.ofHours(1));
  }

  private static WhatIf cluster(String jobs) {
    return WhatIf.ofText(NODE + jobs).withConfiguration(Path.of("../../examples/config/gpu-cluster.yaml"));
  }

  @Test
  void aGangCountsOnceAndWaitsUntilTheRunTimeOfThePodBeforeItIsOver() {
    SimulationResult result = firstThenSecond(job("small", 1, 1, "19m"), job("gang", 2, 4, "1h")).run();

    assertThat(result.everythingRuns()).isTrue();
    assertThat(result.toString()).contains("""
        Waits by size of job
        SIZE                    JOBS  STILL WAITING  MEAN WAIT  LONGEST WAIT
        1 nvidia.com/gpu        1     0              0s         0s
        up to 8 nvidia.com/gpu  1     0              19m        19m
        """);
  }

  @Test
  void aGangThatStillWaitsCountsWithItsWaitSoFar() {
    SimulationResult result = firstThenSecond(job("small", 1, 1, "19m"), job("gang", 2, 4, "1h")).until(Duration.ofMinutes(7)).run();

    assertThat(result.toString()).containsPattern("up to 8 nvidia.com/gpu +1 +1 +7m +7m");
  }

  @ParameterizedTest
  @CsvSource({"'activeDeadlineSeconds: 600', '', activeDeadlineSeconds", "'', 'activeDeadlineSeconds: 600', backoffLimit"})
  void aDeadlineFreesTheRoomAfterTheGracePeriod(String ofJob, String ofPod, String cause) {
    SimulationResult result = firstThenSecond(job("long", 1, 1, "5h", ofJob, ofPod), job("next", 1, 8, "1m")).run();

    assertThat(result.toString()).containsPattern("up to 8 nvidia.com/gpu +1 +0 +10m30s");
    assertThat(result.incomplete().get("Job default/long")).contains(cause);
  }

  @Tag("slow")
  @Test
  void aRunWaitsForRunTimes() {
    SimulationResult result = cluster(job("a", 1, 8, "1d") + job("b", 1, 8, "1d") + job("c", 1, 8, "1d")).run();

    assertThat(result.toString()).containsPattern("up to 8 nvidia.com/gpu +3 +0 +1d +2d");
  }

  @Test
  void aRunDoesNotWaitForDeadlines() {
    SimulationResult result = cluster(job("a", 1, 1, "", "activeDeadlineSeconds: 600", "activeDeadlineSeconds: 300")).run();

    assertThat(result.everythingRuns()).isTrue();
    assertThat(result.toString()).doesNotContain("Waits by size");
  }

  @Test
  void headroomCountsPodsThatRunSideBySide() {
    assertThat(cluster(job("a", 1, 2, "1m")).headroom("job/a").replicas()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"berth.io/simulated-runtime", "berth.io/run-time", "berth.io/simulatedRunTime"})
  void aMisspeltKeyGetsAWarningWithTheRightOne(String key) {
    assertThat(cluster(job("a", 1, 1, "1m").replace("berth.io/simulated-run-time", key)).run().warnings())
        .anySatisfy(warning -> assertThat(warning).asString().contains(key, "write berth.io/simulated-run-time"));
  }

  @Test
  void aMisspeltStopTimeGetsAWarningBesideARunTime() {
    assertThat(cluster(job("a", 1, 1, "1m").replace("'1m'", "'1m', berth.io/stop-time: 5s")).run().warnings())
        .anySatisfy(warning -> assertThat(warning).asString().contains("[berth.io/stop-time]", "write berth.io/simulated-stop-time"));
  }

  @Test
  void aKeyAmongTheLabelsGetsAWarning() {
    assertThat(cluster(job("a", 1, 1, "").replace("queue: ml", "queue: ml, berth.io/simulated-stop-time: 5s")).run().warnings())
        .anySatisfy(warning -> assertThat(warning).asString()
            .contains("spec.template.metadata.labels[berth.io/simulated-stop-time]", "move it to spec.template.metadata.annotations"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"19", "0s", "-1m", "soon", "2030-01-01T00:00:00Z"})
  void anInvalidRunTimeIsRefusedWithItsPlace(String value) {
    assertThatThrownBy(() -> cluster(job("a", 1, 1, value)).run()).isInstanceOf(InvalidInputException.class)
        .hasMessageContaining(
            "Job default/a: spec.template.metadata.annotations[berth.io/simulated-run-time]: invalid run time \"" + value);
  }
}
