package io.berth.app.internal.simulate.resize;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts that resize the pods of {@code examples/manifests/queues}. */
@Tag("queues")
class ResizeScriptScenarioTest {
  private static final String EXAMPLE = "../examples/manifests/queues";
  private static final String CONFIG = "--config=../examples/config/queues.yaml";

  @TempDir private Path folder;

  private Ran simulate(String steps, String... options) throws IOException {
    String script = Files.writeString(folder.resolve("s.yaml"), steps).toString();
    var args = Stream.of("simulate", EXAMPLE, "--timeline", "--script", script);
    return Ran.berth(Stream.concat(args, Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void timelineAndPageShowRefusalDeferralAndQueues() throws IOException {
    Path page = folder.resolve("page.html");
    Ran ran = simulate(Files.readString(Path.of("../examples/scripts/resize.yaml")), CONFIG, "--html=" + page);

    String[] story = {
      "ml/sweep is held in PreEnqueue by QueueCapacity",
      "queue research uses CPU 3 (quota 2, limit 4)",
      "resize refused for pod ml/train",
      "ml/api resize deferred on ml-1",
      "queue serving uses CPU 4",
      "ml/train is resized on ml-1",
      "ml/api is resized on ml-1",
      "queue research uses CPU 4"
    };
    assertThat(ran.out()).containsSubsequence(story).contains("40s  ml/sweep bound to ml-2");
    assertThat(page).content().containsPattern(Stream.of(story).map(Pattern::quote).collect(joining("(?s).*?")));
    assertThat(ran.err()).isEmpty();
  }

  @Test
  void deferredResizeEvictsALowerPriorityPod() {
    Ran ran = Ran.berth("simulate", "../examples/manifests/full-node", "--script", "../examples/scripts/grow.yaml", "--timeline");

    assertThat(ran.out()).containsSubsequence("db resize deferred on n1", "batch preempted on n1 for default/db", "db is resized on n1");
    assertThat(ran.err()).isEmpty();
  }

  @Test
  void roomForADeferredResizeIsNotBackfilled() throws IOException {
    String steps =
        """
        - {at: 0s, cordon: ml-2}
        - {at: 0s, resize: pod/ml/api, requests: {cpu: 4}}
        - {at: 1s, resize: pod/ml/sweep, requests: {cpu: 0.5}}
        """;
    assertThat(simulate(steps, CONFIG, "-o", "yaml").out())
        .contains("result: deferred", "what: resizeDeferred", "Insufficient cpu")
        .doesNotContain("what: bound");
  }

  @Test
  void infeasibleResizeIsShownButNotCounted() throws IOException {
    String steps =
        """
        - {at: 1s, resize: pod/ml/api, requests: {cpu: 6}}
        - {at: 2s, patch: node/ml-1, with: {status: {allocatable: {cpu: 5}}}}
        """;
    assertThat(simulate(steps, CONFIG).out())
        .contains("1s  ml/api now counts as cpu 6", "2s  ml/api resize infeasible on ml-1", "2s  queue serving uses CPU 2");
  }

  @Test
  void podsOfOneStepDoNotShareTheLastRoom() throws IOException {
    String steps =
        """
        - {at: 1s, delete: pod/ml/sweep}
        - {at: 1s, patch: queue/company, with: {spec: {resources: {cpu: {limit: 7000}}}}}
        - {at: 1s, resize: pod/ml/*, requests: {cpu: 4}}
        """;
    assertThat(simulate(steps, CONFIG).out()).contains("allowed for pod ml/api", "queue company: Allocated 7000m + delta 1000m");
  }

  @Test
  void kaiConfigTurnsTheCheckOff() throws IOException {
    String steps =
        """
        - at: 1s
          create:
            apiVersion: kai.scheduler/v1
            kind: Config
            metadata: {name: kai-config}
            spec: {admission: {inPlacePodResize: {validateQuota: false}}}
        - {at: 2s, resize: pod/ml/train, requests: {cpu: 5}}
        """;
    assertThat(simulate(steps, CONFIG).out()).contains("validateQuota is off", "; CPU over limit").doesNotContain("preempted");
  }

  @Test
  void deletedQueueLeavesOrphans() throws IOException {
    assertThat(simulate("- {at: 1s, delete: queue/company}", CONFIG).out())
        .contains("1s  queue company is deleted")
        .containsPattern("1s  queue research uses .*; .*company");
  }

  @Test
  void withoutQueuesOnlyTheNodeDecides() throws IOException {
    String steps =
        """
        - {at: 1s, resize: pod/ml/sweep, requests: {cpu: 5}}
        - {at: 2s, resize: pod/ml/sweep, requests: {cpu: 4}}
        """;
    Ran ran = simulate(steps, "--scheduler-name=kai-scheduler");
    assertThat(ran.out()).contains("cpu 5 is more than the 4 that node ml-2 can allocate", "2s  ml/sweep is resized on ml-2");
    assertThat(ran.err()).contains("enable QueueCapacity");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock = """
          pod/ml/api                                   | requests: is missing
          pod/ml/api, requests: 2                      | names no resources
          pod/ml/api, requests: {cpu: lots}            | lots
          pod/ml/api, limits: {cpu: -1}                | cpu -1 is negative
          pod/ml/api, requests: {nvidia.com/gpu: 1}    | only cpu and memory
          pod/ml/api, container: x, requests: {cpu: 1} | has no container x, only main
          deployment/ml/api, requests: {cpu: 1}        | is not a pod
          """)
  void invalidStepIsReportedWithItsLine(String step, String message) throws IOException {
    Ran ran = simulate("- {at: 1s, resize: " + step + "}", CONFIG);
    assertThat(ran.status()).isEqualTo(2);
    assertThat(ran.err()).contains("s.yaml:1: ", message);
  }
}
