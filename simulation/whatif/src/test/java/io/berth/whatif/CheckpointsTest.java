package io.berth.whatif;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.berth.whatif.result.SimulationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulated jobs that save their work. The team {@code guest} borrows the two nodes of {@code owner}. */
@Tag("queues")
class CheckpointsTest {
  private static final String CLUSTER = node("n1") + node("n2") + queue("owner", 16) + queue("guest", 0);

  @TempDir
  Path folder;

  private static String node(String name) {
    return """
        ---
        {apiVersion: v1, kind: Node, metadata: {name: %s}, status: {allocatable: {cpu: '64', memory: 512Gi, nvidia.com/gpu: '8'}}}
        """.formatted(name);
  }

  private static String queue(String name, int quota) {
    return """
        ---
        apiVersion: scheduling.run.ai/v2
        kind: Queue
        metadata: {name: %s}
        spec: {resources: {gpu: {quota: %d, limit: -1, overQuotaWeight: 1}, cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}}}
        """.formatted(name, quota);
  }

  private static String job(String annotation) {
    return """
        ---
        apiVersion: batch/v1
        kind: Job
        metadata: {name: train, labels: {kai.scheduler/queue: guest}}
        spec:
          template:
            metadata: {annotations: {berth.io/simulated-run-time: 5h, %s}}
            spec:
              restartPolicy: Never
              schedulerName: berth
              containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: '8'}}}]
        """.formatted(annotation);
  }

  private static WhatIf on(String cluster) {
    return WhatIf.ofText(cluster).withConfiguration(Path.of("../../examples/config/gpu-cluster.yaml"));
  }

  private SimulationResult play(String title, String rows) throws IOException {
    return on(CLUSTER).withJobLog(Files.writeString(folder.resolve("jobs.csv"), "submit,team,gpus,run_time," + title + "\n" + rows)).run();
  }

  private SimulationResult play(String interval, String... steps) throws IOException {
    Path script = Files.writeString(folder.resolve("script.yaml"), "[" + String.join(", ", steps) + "]");
    return on(node("n1") + queue("guest", 0) + job("berth.io/simulated-checkpoint-interval: " + interval)).withScript(script).run();
  }

  private static double ofGuest(SimulationResult result, String... path) {
    Object value = ((Map<?, ?>) ((Map<?, ?>) result.toMap().get("queueJobs")).get("queues")).get("guest");
    for (String key : path) {
      value = ((Map<?, ?>) value).get(key);
    }
    return ((Number) value).doubleValue();
  }

  /** The lost minutes include the grace period of 30 s. */
  @ParameterizedTest
  @CsvSource({"checkpoint_interval, 1h, 40.5, 400", "checkpoint_interval_min, 30, 10.5, 370", "checkpoint_interval, 3h, 160.5, 520",
    "checkpoint_interval, '', 160.5, 520", "checkpoint_interval, 0, 160.5, 520"})
  void anEvictedGangContinuesFromItsCheckpoint(String title, String interval, double lostMinutes, int completionMinutes)
      throws IOException {
    SimulationResult result = play(title, "0,guest,16,5h," + interval + "\n2h40m,owner,16,1h,\n");

    assertThat(ofGuest(result, "lostGpuHours")).isCloseTo(16 * lostMinutes / 60, within(0.01));
    assertThat(ofGuest(result, "usefulGpuHours")).isEqualTo(16 * 5.0);
    assertThat(ofGuest(result, "completionSeconds", "mean") / 60).isCloseTo(completionMinutes, within(1.0));
    assertThat(result.warnings()).isEmpty();
  }

  /** The pod is stuck for three hours. It then crashes four times, each time 30 minutes after a checkpoint. */
  @Test
  void crashesLoseUnsavedWorkAndAStuckPodLosesNone() throws IOException {
    String job = job("berth.io/simulated-checkpoint-interval: 1h, berth.io/simulated-crash-after: 90m").replace("Never", "OnFailure");
    Files.writeString(folder.resolve("job.yaml"), job);
    Path script = Files.writeString(folder.resolve("script.yaml"),
        "[{at: 0s, break: n1, fault: noSandbox}, {at: 1m, create: job.yaml}, {at: 3h, repair: n1}]");

    SimulationResult result = on(node("n1") + queue("guest", 0)).withScript(script).run();

    assertThat(ofGuest(result, "usefulGpuHours")).isEqualTo(8 * 5.0);
    assertThat(ofGuest(result, "lostGpuHours")).isEqualTo(8 * 2.0);
  }

  @Test
  void savedWorkAddsUpOverSeveralEvictions() throws IOException {
    SimulationResult result = play("checkpoint_interval", "0,guest,16,5h,1h\n1h30m,owner,16,1h,\n5h,owner,16,1h,\n");

    assertThat(ofGuest(result, "evictions")).isEqualTo(2);
    assertThat(ofGuest(result, "usefulGpuHours")).isEqualTo(16 * 5.0);
    assertThat(ofGuest(result, "lostGpuHours")).isCloseTo(16 * 1.0, within(0.3));
  }

  @Test
  void theSchedulerEvictsTheOlderJobIfItHasJustSaved() throws IOException {
    SimulationResult result = play("checkpoint_interval", "0,guest,8,9h,1h\n2h,guest,8,9h,\n3h6m,owner,8,1h,\n");

    assertThat(ofGuest(result, "lostGpuHours")).isCloseTo(8 * 6.5 / 60, within(0.01));
  }

  @Test
  void aRunWithAPodThatSavesForEverEnds() {
    String endless = job("berth.io/simulated-checkpoint-interval: 1m").replace("berth.io/simulated-run-time: 5h, ", "");

    assertThat(on(CLUSTER + endless).run().everythingRuns()).isTrue();
  }

  /** The nodes have last reported at noon. */
  @ParameterizedTest
  @CsvSource({"2026-03-02T12:03:00Z, old", "2026-03-02T14:00:00Z, young"})
  void aCheckpointInADumpCountsIfItFollowsTheOtherEventsSoon(String checkpoint, String victim) {
    String pod = """
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: %s, labels: {kai.scheduler/queue: %s}, annotations: {%s}}
        spec: {nodeName: %s, schedulerName: berth, restartPolicy: Never,
          containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: '8'}}}]}
        status: {startTime: %s}
        """;
    String dump =
        CLUSTER.replace("status: {", "status: {conditions: [{type: Ready, status: 'True', lastHeartbeatTime: '2026-03-02T12:00:00Z'}], ")
            + pod.formatted("old", "guest", "berth.io/last-checkpoint: '" + checkpoint + "'", "n1", "'2026-03-01T00:00:00Z'")
            + pod.formatted("young", "guest", "", "n2", "'2026-03-02T07:00:00Z'") + pod.formatted("waiting", "owner", "", "null", "null");

    assertThat(on(dump).run().toString()).containsPattern(victim + " +n. +1s +default/waiting");
  }

  @Test
  void aPodSavesNothingInItsGracePeriod() throws IOException {
    SimulationResult result = play("checkpoint_interval", "0,guest,16,5h,1h\n59m50s,owner,16,1h,\n");

    assertThat(ofGuest(result, "lostGpuHours")).isGreaterThan(16);
  }

  @Test
  void aPodSavesNothingOnAnUnreachableNode() throws IOException {
    SimulationResult result = play("1h", "{at: 1h58m, lose: n1}", "{at: 3h, recover: n1}");

    assertThat(ofGuest(result, "usefulGpuHours")).isEqualTo(8 * 5.0);
    assertThat(ofGuest(result, "completionSeconds", "mean") / 60).isCloseTo(7 * 60, within(2.0));
  }

  @Test
  void aShortOutageCostsNoCheckpoint() throws IOException {
    SimulationResult result =
        play("1h", "{at: 30m, lose: n1}", "{at: 31m, recover: n1}", "{at: 2h15m, delete: pod/train-*}");

    assertThat(ofGuest(result, "lostGpuHours")).isCloseTo(8 * 0.25, within(0.01));
  }

  @ParameterizedTest
  @CsvSource({"500, 'may be seconds, or training steps'", "10s, is less than a minute", "often, is not a time"})
  void aJobWithAnUnclearIntervalSavesNothing(String interval, String warning) throws IOException {
    SimulationResult result = play("checkpoint_interval", "0,guest,16,5h," + interval + "\n2h,owner,16,1h,\n");

    assertThat(result.warnings()).singleElement().asString().contains(warning);
    assertThat(ofGuest(result, "lostGpuHours")).isGreaterThan(32);
  }

  @Test
  void anInvalidIntervalInAManifestIsAnError() {
    assertThatThrownBy(() -> on(CLUSTER + job("berth.io/simulated-checkpoint-interval: 10s")).run())
        .hasMessageContaining("invalid checkpoint interval \"10s\"");
  }

  @Test
  void aMisspeltKeyGetsAWarning() {
    assertThat(on(CLUSTER + job("berth.io/checkpoint-interval: 1h")).run().warnings()).singleElement().asString()
        .contains("write berth.io/simulated-checkpoint-interval");
  }
}
