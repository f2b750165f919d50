package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.notebook;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The argument {@code keepServersTogether}. In each story, four replicas run on {@code n0}, and a pod {@code new} arrives at 3h. */
@ExtendWith(CheckedShortcuts.class)
@Tag("queues")
class ServersTogetherScenarioTest {
  private static final String SPREAD = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname,"
      + " whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: old}}}]";

  @TempDir private Path folder;

  private static Work server(String name) {
    return deployment(name, "serving", 1).priority("inference");
  }

  private static GpuStory twoNodes(boolean claims) {
    return (claims ? GpuStory.withClaims() : new GpuStory()).node(8, "").node(8, "").queue("serving", 16).queue("lab", 0)
        .at("0s", server("old").pods(4).preferring("n0"));
  }

  private static GpuStory besideJobs(boolean claims, int jobs) {
    return twoNodes(claims).at("1m", job("short", "lab", 1).pods(jobs).preferring("n1"));
  }

  /** A victim on {@code n1} loses four GPU-hours. */
  private static GpuStory full(boolean claims, String startOnN0, String priorityOnN0) {
    return twoNodes(claims).at(startOnN0, job("near", "lab", 4).on("n0").priority(priorityOnN0))
        .at("2h", job("far", "lab", 4).on("n1"), job("other", "lab", 4).on("n1"));
  }

  private static GpuStory full() {
    return full(false, "110m", "train");
  }

  private List<String> nodesOf(Work added, GpuStory story) throws IOException {
    return GpuOutcome.of(story.at("3h", added), "185m", folder).nodes("new");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serversAndSessionsJoinTheReplicasInsteadOfFillingANodeOfJobs(boolean claims) throws IOException {
    assertThat(nodesOf(server("new"), besideJobs(claims, 7))).containsExactly("n0");
    assertThat(nodesOf(notebook("new", "serving", 1), besideJobs(claims, 7))).containsExactly("n0");
  }

  @Test
  void aJobTakesTheFullestNode() throws IOException {
    assertThat(nodesOf(job("new", "lab", 1), besideJobs(false, 7))).containsExactly("n1");
  }

  @Test
  void serversWithoutGpusAttractNoReplica() throws IOException {
    assertThat(nodesOf(server("new"), besideJobs(false, 7).at("2m", deployment("web", "serving", 0).pods(9).on("n1"))))
        .containsExactly("n0");
  }

  @Test
  void withoutTheArgumentTheFullestNodeAndTheCheapestVictimAreTaken() throws IOException {
    assertThat(nodesOf(server("new"), besideJobs(false, 7).withArg("GpuPacking", "keepServersTogether: false"))).containsExactly("n1");
    assertThat(nodesOf(server("new"), full().withArg("GpuPacking", "keepServersTogether: false"))).containsExactly("n1");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, 70m, train, n0", "true, 70m, train, n0", "false, 50m, train, n1", "false, 110m, urgent, n1"})
  void aReplicaReclaimsBesideTheOthersUnlessThatDoublesTheLossOrHitsAHigherPriority(
      boolean claims, String start, String priority, String node) throws IOException {
    assertThat(nodesOf(server("new"), full(claims, start, priority))).containsExactly(node);
  }

  @ParameterizedTest
  @CsvSource({"70m, n0", "50m, n2"})
  void aReclaimTakesTheAffordableNodeWithTheMostServers(String startOnN0, String node) throws IOException {
    GpuStory story = full(false, startOnN0, "train").node(8, "").at("2h", server("few").pods(2).on("n2"), job("mid", "lab", 6).on("n2"));

    assertThat(nodesOf(server("new"), story)).containsExactly(node);
  }

  @Test
  void aJobReclaimsTheCheapestVictim() throws IOException {
    assertThat(nodesOf(job("new", "serving", 1), full())).containsExactly("n1");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serversAttractNoReplicaAgainstItsPreferences(boolean reclaims) throws IOException {
    String taint = "patch: node/n0, with: {spec: {taints: [{key: old, effect: PreferNoSchedule}]}}";

    assertThat(nodesOf(server("new").preferring("n1"), reclaims ? full() : besideJobs(false, 1))).containsExactly("n1");
    assertThat(nodesOf(server("new").spec(SPREAD), reclaims ? full() : besideJobs(false, 1))).containsExactly("n1");
    assertThat(nodesOf(server("new"), (reclaims ? full() : besideJobs(false, 1)).step("150m", taint))).containsExactly("n1");
  }

  @Test
  void theExplanationCountsTheOtherServers() throws IOException {
    assertThat(twoNodes(false).at("1m", server("new")).until("2m").simulate(folder, "--explain", "deployment/new"))
        .contains("servers and sessions hold 4 of the node's GPUs");
  }

  @Test
  void aReplicaThatPrefersTheNodeOfTheOthersReclaimsThere() throws IOException {
    assertThat(nodesOf(server("new").preferring("n0"), full())).containsExactly("n0");
  }

  @Test
  void aReclaimEvictsNoMoreReplicasInOrderToBeNearOthers() throws IOException {
    GpuStory story = twoNodes(false).at("1m", deployment("guests", "lab", 1).pods(4).on("n0"), deployment("single", "lab", 1).on("n1"),
        job("kept", "serving", 4).on("n1").priority("inference"));

    assertThat(nodesOf(deployment("new", "serving", 4), story)).containsExactly("n1");
  }

  @Tag("slow")
  @Test
  void aReclaimTakesNoLaterAlternativeInOrderToBeNearServers() throws IOException {
    GpuStory story = full(true, "110m", "train").alternatives("new-or-old", GpuStory.gpusOfNodes(1, 1), GpuStory.gpusOfNodes(4, 0));

    assertThat(nodesOf(deployment("new", "serving", 0).priority("inference").claim("new-or-old"), story)).containsExactly("n1");
  }

  @Tag("slow")
  @Test
  void aReplicaThatGetsTheSameAlternativeReclaimsBesideTheOthers() throws IOException {
    GpuStory story = full(true, "110m", "train").alternatives("none-or-any", GpuStory.gpusOfNodes(1, 9), GpuStory.gpusOfNodes(1, 0, 1));

    assertThat(nodesOf(deployment("new", "serving", 0).priority("inference").claim("none-or-any"), story)).containsExactly("n0");
  }
}
