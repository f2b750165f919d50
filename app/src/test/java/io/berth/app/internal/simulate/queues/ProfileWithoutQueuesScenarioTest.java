package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuInput.DRIVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pods of a plain profile beside one with queues. The pods of {@link GpuInput} that name a queue ask for the plain one. */
final class ProfileWithoutQueuesScenarioTest {
  private static final String PLAIN = "{schedulerName: berth}, {schedulerName: default-scheduler}";
  private static final String WITH_QUEUES = "{schedulerName: teams, plugins: {multiPoint: {enabled: [{name: GpuCluster}]}}}";
  private static final String NO_CHANGE = "- {at: 1m, create: {apiVersion: v1, kind: Namespace, metadata: {name: unused}}}";
  private static final String ONE_GPU = "nvidia.com/gpu: 1";

  @TempDir private Path folder;

  private Path config(String profiles) throws IOException {
    return Files.writeString(folder.resolve("config.yaml"),
        "{apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration, profiles: [" + profiles + "]}");
  }

  private GpuInput.Outcome simulate(GpuInput input, String profiles, String script) throws IOException {
    return input.simulate("--config=" + config(profiles),
        "--script=" + Files.writeString(folder.resolve("script.yaml"), script), "--until=2m");
  }

  private GpuInput.Outcome simulate(GpuInput input, String script) throws IOException {
    return simulate(input, PLAIN + ", " + WITH_QUEUES, script);
  }

  private static GpuInput limitOfTwo() {
    return new GpuInput().queue("q", "quota: 1, limit: 2").nodes(1, "nvidia.com/gpu: 8");
  }

  @ParameterizedTest
  @ValueSource(strings = {PLAIN + ", " + WITH_QUEUES, WITH_QUEUES + ", " + PLAIN})
  void onlyThePodsThatNameAQueueWaitForItsLimit(String profiles) throws IOException {
    GpuInput.Outcome outcome = simulate(limitOfTwo().pods("q-", 4, ONE_GPU, "").pods("free-", 3, ONE_GPU, ""), profiles, NO_CHANGE);

    assertThat(outcome.nodesOf("q-")).hasSize(2);
    assertThat(outcome.nodesOf("free-")).hasSize(3);
    assertThat(outcome.report().get("pending").toString()).contains("raise spec.resources.gpu.limit");
  }

  /** Starts a process, since the tests' own log is off. */
  @Tag("slow")
  @Test
  void theStartWarnsOfEachProfileWithoutQueues() throws IOException, InterruptedException {
    Path input = Files.writeString(folder.resolve("input.yaml"), "{apiVersion: v1, kind: Node, metadata: {name: n0}}");
    Process berth = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
        "-cp", System.getProperty("java.class.path"), "io.berth.app.Main", "simulate", input.toString(),
        "--config=" + config(PLAIN + ", " + WITH_QUEUES)).redirectErrorStream(true).start();
    String output = new String(berth.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(berth.waitFor()).as(output).isZero();
    assertThat(output).containsOnlyOnce("Profile berth has no queues").containsOnlyOnce("Profile default-scheduler has no queues")
        .doesNotContain("Profile teams");
  }

  @Test
  void noLimitAppliesIfNoProfileHasQueues() throws IOException {
    assertThat(simulate(limitOfTwo().pods("q-", 4, ONE_GPU, ""), PLAIN, NO_CHANGE).nodesOf("q-")).hasSize(4);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      delete: pod/q-0
      patch: queue/q, with: {spec: {resources: {gpu: {limit: 3}}}}
      delete: queue/q
      patch: pod/q-2, with: {metadata: {labels: {kai.scheduler/queue: null}}}
      """)
  void aBlockedPodStartsWhenTheLimitNoLongerStopsIt(String change) throws IOException {
    assertThat(simulate(limitOfTwo().pods("q-", 3, ONE_GPU, ""), "- {at: 1m, " + change + "}").nodesOf("q-2")).hasSize(1);
  }

  @Test
  void aNonPreemptiblePodWaitsForTheQuota() throws IOException {
    GpuInput input = limitOfTwo().add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: build}, value: 100}");

    assertThat(simulate(input.pods("q-", 2, ONE_GPU, "priorityClassName: build"), NO_CHANGE).nodesOf("q-")).hasSize(1);
  }

  @Test
  void aPodAtItsLimitEvictsNothing() throws IOException {
    GpuInput input = limitOfTwo().add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}")
        .pods("q-", 2, ONE_GPU, "").pod("free", "nvidia.com/gpu: 6", "");
    GpuInput.Outcome outcome = simulate(input,
        """
        - {at: 1m, create: {apiVersion: v1, kind: Pod, metadata: {name: urgent, labels: {kai.scheduler/queue: q}}, spec: {
           schedulerName: berth, priorityClassName: high, containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 1}}}]}}}""");

    assertThat(outcome.nodesOf("urgent")).isEmpty();
    assertThat(outcome.report().path("evictions")).isEmpty();
  }

  @Test
  void aShareGoesOnlyWhereItsPartIsWithinTheLimit() throws IOException {
    String device = "allowMultipleAllocations: true, capacity: {memory: {value: %s}}";
    GpuInput input = new GpuInput().deviceClass(DRIVER, "").queue("q", "quota: 0, limit: 0.5")
        .deviceNode("small", DRIVER, 4, device.formatted("20Gi")).deviceNode("large", DRIVER, 1, device.formatted("80Gi"));
    for (int i = 0; i < 3; i++) {
      input.claiming("q-" + i, "capacity: {requests: {memory: 20Gi}}", "");
    }

    assertThat(simulate(input, NO_CHANGE).nodesOf("q-")).containsExactly("large", "large");
  }
}
