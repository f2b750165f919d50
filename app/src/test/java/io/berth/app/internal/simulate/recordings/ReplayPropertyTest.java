package io.berth.app.internal.simulate.recordings;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Records random runs with each feature, and replays them. {@code -Dreplay.runs=N} sets the number of seeds. */
@Tag("queues")
class ReplayPropertyTest {

  enum Theme {
    QUEUES("QueueCapacity FairShare"),
    GANGS("QueueCapacity KaiPodGroups StaleGangEviction"),
    BACKFILL("Backfill"),
    PLANS("OPSche"),
    DEVICES("QueueCapacity FairShare KaiPodGroups Backfill GpuPacking"),
    ALL("QueueCapacity FairShare KaiPodGroups StaleGangEviction Backfill OPSche");

    private final String plugins;

    Theme(String plugins) {
      this.plugins = plugins;
    }

    String configuration() {
      return """
          apiVersion: kubescheduler.config.k8s.io/v1
          kind: KubeSchedulerConfiguration
          profiles: [{schedulerName: berth, plugins: {multiPoint: {enabled: [%s], disabled: [%s]}}}]
          """.formatted(plugins.replaceAll("\\w+", "{name: $0},"), plugins.contains("FairShare") ? "{name: PrioritySort}" : "");
    }
  }

  @TempDir
  Path folder;

  static Stream<Arguments> runs() {
    return Stream.of(Theme.values())
        .flatMap(theme -> IntStream.rangeClosed(1, Integer.getInteger("replay.runs", 3)).mapToObj(seed -> Arguments.of(theme, seed)));
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("runs")
  void aReplayBindsEachPodWhereAndWhenTheRecordedRunDid(Theme theme, int seed) throws IOException {
    record(theme, seed);

    Ran replay = berth("simulate", "--replay", path("run.berth"), "-o", "json");

    assertThat(replay.err()).isEmpty();
    JsonNode pods = JsonMapper.shared().readTree(replay.out()).get("pods");
    assertThat(pods.size()).isGreaterThan(10);
    assertThat(pods.valueStream().filter(pod -> !pod.path("recorded").equals(pod.path("here")))).as("%s, seed %d", theme, seed).isEmpty();
    assertThat(recording()).doesNotContain(RandomRun.PRIVATE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replay-keeps-deadlines", "replay-keeps-priority-class"})
  void aDeadlineOrAPriorityClassDecidesInTheReplayToo(String name) throws IOException {
    String files = "src/test/resources/cases/" + name;
    Files.writeString(folder.resolve("config.yaml"), Theme.DEVICES.configuration());
    berth("record", files + "/cluster.yaml", "--script", files + "/script.yaml", "--until", "15m", "--out", path("run.berth"));

    assertThat(berth("simulate", "--replay", path("run.berth")).out()).contains("2 pods: 1 on the same node", "1 pending in both");
  }

  @Tag("slow")
  @Test
  void anAnonymisedRecordingHidesNamesAndWarnsOfWhatItLeavesOut() throws IOException {
    Ran ran = record(Theme.GANGS, 1, "--anonymise");

    assertThat(recording()).contains("\"priorityClassName\":\"priorityclass-0", "activeDeadlineSeconds")
        .doesNotContain(RandomRun.PRIVATE, "serving", "server-", "job-1", "kai.scheduler");
    assertThat(ran.err()).contains("a plugin reads queues").containsPattern("annotations .* left out: .*berth.io/session");
  }

  private Ran record(Theme theme, int seed, String... options) throws IOException {
    var run = new RandomRun(seed, theme == Theme.DEVICES);
    Files.writeString(folder.resolve("config.yaml"), theme.configuration());
    Files.writeString(folder.resolve("cluster.yaml"), run.cluster());
    Files.writeString(folder.resolve("script.yaml"), run.script());
    Stream<String> command =
        Stream.of("record", path("cluster.yaml"), "--script", path("script.yaml"), "--until", "2h", "--out", path("run.berth"));
    return berth(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  private Ran berth(String... args) {
    Stream<String> scheduler = Stream.of("--config", path("config.yaml"), "--feature-gates", "DRAPreemption=true");
    Ran ran = Ran.berth(Stream.concat(Stream.of(args), scheduler).toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran;
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  private String recording() throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(folder.resolve("run.berth")))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
