package io.berth.app.internal.simulate.gangs;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Gangs together with their controllers in {@code berth simulate}, on the inputs in {@code cases/gang-jobs}. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("queues")
class GangJobCasesTest {
  private static final String FOLDER = "gang-jobs";
  private static final String RECOMMENDED = "../examples/config/gpu-cluster.yaml";
  private static final String VOLCANO = "volcano.config.yaml";

  private static Ran run(String name, String config, String... options) {
    List<String> args = new ArrayList<>(List.of(name + ".yaml", "--config", config, "-o", "json"));
    if (Files.exists(Cases.folder(FOLDER).resolve(name + ".script.yaml"))) {
      args.addAll(List.of("--script", name + ".script.yaml"));
    }
    args.addAll(List.of(options));
    Ran ran = Cases.simulate(FOLDER, args.toArray(String[]::new));
    assertThat(ran.status()).as(ran.err()).isZero();
    return ran;
  }

  private static JsonNode simulate(String name, String config, String... options) {
    return new KubernetesSerialization().unmarshal(run(name, config, options).out(), JsonNode.class);
  }

  private static List<String> placed(JsonNode result) {
    return result.path("placements").valueStream().map(entry -> entry.path("pod").asString().split("-", 2)[0]).toList();
  }

  @Test
  void aGangWhosePeersCrashTooRunsAgainBeforeAWaitingJob() {
    JsonNode result = simulate("crashed-gang-loses-room", RECOMMENDED, "--until", "12m", "--timeline");

    assertThat(result.path("timeline").valueStream().filter(it -> it.path("what").asString().equals("bound"))
        .map(it -> it.path("pod").asString())).hasSize(4).allMatch(pod -> pod.startsWith("train-"));
  }

  @Test
  void noSurvivorOfADrainIsEvictedDuringTheJobsBackoff() {
    JsonNode result = simulate("gang-evicted-during-job-backoff", RECOMMENDED, "--until", "14m");

    assertThat(placed(result)).hasSize(16);
    assertThat(result.path("preempted")).isEmpty();
  }

  @Test
  void aGangWithABackoffPerIndexIsWholeAMinuteAfterItsDrain() {
    assertThat(placed(simulate("backoff-per-index", RECOMMENDED, "--until", "2m"))).hasSize(16);
  }

  @Test
  void aGangWhoseJobADrainHasFailedIsReportedAndNotReplaced() {
    JsonNode result = simulate("failed-job-looks-healthy", RECOMMENDED, "--until", "5m");

    assertThat(placed(result)).isEmpty();
    assertThat(result.path("incomplete").toString()).contains("train", "has failed");
  }

  @Test
  void aMemberIsReplacedWhenItsLostNodeIsOutOfService() {
    assertThat(simulate("out-of-service-taint", RECOMMENDED, "--until", "10m").path("placements").valueStream())
        .anyMatch(it -> it.path("node").asString().equals("gpu-3"));
  }

  @Test
  void theReasonNamesAMemberThatIsStuckOnALostNode() {
    assertThat(run("gang-waits-for-pod-of-lost-node", RECOMMENDED, "--until", "1h").out())
        .contains("is still terminating on node doomed", "node.kubernetes.io/out-of-service");
  }

  @Test
  void serversThatANodesShutdownHasStoppedDoNotCountForTheirGang() {
    assertThat(placed(simulate("completed-servers-count-for-gang", RECOMMENDED))).isEmpty();
  }

  @Test
  void aRequiredPlacementWithoutATopologyGetsAWarning() {
    assertThat(run("gang-annotation-ignored", RECOMMENDED).err())
        .containsOnlyOnce("the annotation kai.scheduler/topology-required-placement is ignored; name a Topology");
  }

  @Test
  void noRoomIsHeldBehindANotebook() {
    assertThat(placed(simulate("hold-waits-for-a-server", RECOMMENDED, "--until", "1h"))).containsExactly("small", "small", "small");
  }

  @Test
  void aControlPlaneNodeGivesNoRoomForMinResources() {
    assertThat(placed(simulate("min-resources-counts-unusable-nodes", VOLCANO, "--until", "1m"))).containsExactly("driver");
  }

  @Test
  void theReasonNamesTheArgumentForAPoolThatIsTooSmall() {
    assertThat(run("min-resources-hides-from-autoscaler", VOLCANO, "--until", "2h").out())
        .contains("set the argument autoscaled of VolcanoPodGroups");
  }

  @Test
  void nodesAreAddedUntilTheyCoverMinResources() {
    assertThat(simulate("min-resources-hides-from-autoscaler", VOLCANO, "--nodes-needed", "n1").path("nodes").asInt()).isEqualTo(3);
  }

  @Tag("slow")
  @Test
  void aTurnHoldsAllOfMinResourcesAgainstAStreamOfSmallPods() {
    assertThat(simulate("min-resources-turn-holds-nothing", VOLCANO, "--until", "11m", "--timeline").path("timeline").valueStream())
        .anyMatch(it -> it.path("what").asString().equals("bound") && it.path("pod").asString().equals("driver"));
  }
}
