package io.berth.app.internal.simulate.preemption;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Preemption, reclaim and plans together in {@code berth simulate}, on the inputs in {@code cases/evictions}. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("queues")
@Tag("plans")
class EvictionCasesTest {
  private static final Path CASES = Cases.folder("evictions");

  @TempDir private Path folder;

  private record Result(JsonNode tree) {
    List<String> pods(String section) {
      return tree.path(section).valueStream().map(entry -> entry.path("pod").asString()).toList();
    }

    /** Returns the pods that were preempted, reclaimed, or moved or evicted by a plan. */
    List<String> victims() {
      Stream<String> planned = tree.path("plans").valueStream().flatMap(plan -> plan.path("steps").valueStream())
          .filter(step -> !step.path("from").asString().isEmpty())
          .map(step -> step.path("pod").asString().replaceFirst(".*/", ""));
      return Stream.concat(planned, pods("preempted").stream()).toList();
    }

    List<String> placed(String prefix) {
      return pods("placements").stream().filter(pod -> pod.startsWith(prefix)).toList();
    }
  }

  /** Runs a case with its script, if it has one, and with its own configuration or else all features. */
  private static Ran run(String name, String... options) {
    List<String> args = new ArrayList<>(List.of(name + ".yaml", "--feature-gates", "DRAPreemption=true"));
    args.addAll(List.of(options));
    if (!args.contains("--config")) {
      args.addAll(List.of("--config", (Files.exists(CASES.resolve(name + ".config.yaml")) ? name : "all-features") + ".config.yaml"));
    }
    if (Files.exists(CASES.resolve(name + ".script.yaml"))) {
      args.addAll(List.of("--script", name + ".script.yaml"));
    }
    Ran ran = Cases.simulate("evictions", args.toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran;
  }

  private static Result simulate(String name, String... options) {
    Ran ran = run(name, Stream.concat(Stream.of(options), Stream.of("--until", "30m", "-o", "json")).toArray(String[]::new));
    var result = new Result(new KubernetesSerialization().unmarshal(ran.out(), JsonNode.class));
    assertThat(result.tree.path("loops")).isEmpty();
    assertThat(result.tree.path("brakes")).isEmpty();
    return result;
  }

  @Test
  void timelineAndPageEndWhenAControllerCreatesAPodOfAQueue() {
    Path page = folder.resolve("run.html");

    assertThat(run("timeline-hang", "--timeline", "--html", page.toString()).out()).contains("bound to n1", "1 placed, 0 pending");
    assertThat(page).isNotEmptyFile();
  }

  @Test
  void preemptorKeepsItsGpuBesideFairShare() {
    Result result = simulate("fair-share-drops-device-hold");

    assertThat(result.victims()).hasSize(1);
    assertThat(result.placed("high-")).hasSize(1);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"fair-share.config.yaml", "all-features.config.yaml"})
  void podWithinItsQuotaGetsTheGpusThatABorrowersBacklogAlsoWants(String config) {
    Result result = simulate("gpu-reservation-lost", "--config", config);

    assertThat(result.pods("placements")).containsExactly("b");
    assertThat(result.victims()).isEmpty();
  }

  @Test
  void preemptionTakesASinglePodOrAWholeGang() {
    Result result = simulate("gang-split");

    assertThat(result.victims().stream().sorted().toList()).isIn(List.of("single"), List.of("mpi-1", "mpi-2", "mpi-3"));
    assertThat(result.pods("placements")).contains("fix");
  }

  @Test
  void movedPodKeepsItsRoomInAFullQueue() {
    assertThat(simulate("plan-holds-no-quota").pods("pending")).noneMatch(pod -> pod.startsWith("web-"));
  }

  @Test
  void onlyOneOfTwoPodsPreemptsIfTheirQueueHasRoomForOne() {
    Result result = simulate("preemption-holds-no-quota");

    assertThat(result.victims()).hasSize(1);
    assertThat(result.placed("job-")).hasSize(1);
  }

  @Test
  void reclaimKeepsItsTopologyDomainFromReplacements() {
    assertThat(simulate("reclaim-anti-affinity").pods("placements")).contains("solo");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"plan-ignores-min-runtime", "plan-reclaim-loop", "eviction-loop", "non-preemptible-evicted", "statefulset-move"})
  void planEvictsNoProtectedPod(String name) {
    Result result = simulate(name);

    assertThat(result.victims()).isEmpty();
    assertThat(result.pods("pending")).isNotEmpty();
  }

  @Test
  void planAfterAFailedAttemptEvictsNoPodOfAnotherQueue() throws IOException {
    assertThat(simulate("eviction-loop", "--config", configWith("mode: periodic", "mode: scheduling-failure")).victims()).isEmpty();
  }

  @Test
  void systemCriticalPodPreemptsAPodOfAQueue() {
    Result result = simulate("critical-pod-starves");

    assertThat(result.victims()).hasSize(1);
    assertThat(result.placed("dns-")).hasSize(1);
  }

  @Test
  void requestIsNamedInTheTimelineThePageAndJson() throws IOException {
    Path page = folder.resolve("run.html");
    String request = "reclaim for default/solo on g1, victims default/fill-";

    assertThat(run("reclaim-anti-affinity", "--timeline", "--html", page.toString()).out())
        .containsSubsequence("FairShare begins a " + request, "completed: " + request);
    assertThat(Files.readString(page)).contains("FairShare begins a reclaim");
    JsonNode first = simulate("reclaim-anti-affinity").tree.path("requests").path(0);
    assertThat(Stream.of("/plugin", "/cause", "/winners/0/pod", "/victims/5/node", "/state").map(field -> first.at(field).asString()))
        .containsExactly("FairShare", "reclaim", "default/solo", "g1", "bound");
  }

  @Test
  void requestThatIsOnlyReportedIsListedAndEvictsNoPod() throws IOException {
    String config = Files.writeString(folder.resolve("report.yaml"), Files.readString(CASES.resolve("reclaim-anti-affinity.config.yaml"))
        + "    pluginConfig: [{name: FairShare, args: {reportOnly: true}}]\n").toString();

    assertThat(run("reclaim-anti-affinity", "--config", config, "--timeline").out())
        .containsSubsequence("FairShare only reports a reclaim for default/solo on g1", "Only reported\n",
            "reclaim for default/solo on g1");
    Result result = simulate("reclaim-anti-affinity", "--config", config);
    assertThat(result.victims()).isEmpty();
    assertThat(result.tree.path("reportedOnly").valueStream().map(each -> each.at("/winners/0/pod").asString())).contains("default/solo");
  }

  private String configWith(String old, String replacement) throws IOException {
    String text = Files.readString(CASES.resolve("all-features.config.yaml"));
    assertThat(text).contains(old);
    return Files.writeString(folder.resolve("changed.yaml"), text.replace(old, replacement)).toString();
  }
}
