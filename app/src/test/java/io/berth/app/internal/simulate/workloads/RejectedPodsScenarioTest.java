package io.berth.app.internal.simulate.workloads;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.statefulSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory.Work;
import io.berth.app.internal.simulate.GpuStory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The replacements of pods that a kubelet has rejected at admission. */
@Tag("queues")
final class RejectedPodsScenarioTest {
  private static final String BREAK = "break: n0, fault: refusesPods, reason: TopologyAffinityError";

  @TempDir
  private Path folder;

  private static GpuStory nodes(int count) {
    return GpuStory.nodes(count).queue("team", 64, -1, "preemptMinRuntime: 0s");
  }

  private GpuOutcome play(GpuStory story, String until) throws IOException {
    return GpuOutcome.of(story, until, folder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"GpuCluster", "GpuPacking"})
  void aJobLeavesTheNodeThatPackingPrefers(String plugin) throws IOException {
    GpuOutcome outcome = play(nodes(2).withOnly(plugin).at("0s", job("resident", "team", 6).on("n0")).step("1m", BREAK)
        .at("2m", job("train", "team", 2)), "10m");

    assertThat(outcome.nodes("train")).containsExactly("n0", "n1");
  }

  @Test
  void aPodWithAClaimLeavesThePreferredNode() throws IOException {
    GpuStory story = GpuStory.withClaims().node(8, "").node(8, "").queue("team", 64).step("0s", BREAK);

    assertThat(play(story.at("1m", job("train", "team", 4).preferring("n0")), "10m").nodes("train")).containsExactly("n0", "n1");
  }

  @Test
  void aReplicaLeavesTheNodeThatIsHeldForIt() throws IOException {
    GpuOutcome outcome = play(nodes(2).at("0s", deployment("serve", "team", 8).preferring("n0")).step("1m", BREAK)
        .apply("2m", deployment("serve", "team", 8).preferring("n0").cpus(2).strategy("type: Recreate")), "10m");

    assertThat(outcome.nodes("serve")).containsExactly("n0", "n0", "n1");
  }

  @Test
  void aStatefulSetLeavesAlthoughItDeletesItsFailedPodAtOnce() throws IOException {
    GpuOutcome outcome = play(nodes(2).step("0s", BREAK).at("1m", statefulSet("db", "team", 8).preferring("n0")), "10m");

    assertThat(outcome.nodes("db")).startsWith("n0").endsWith("n1").hasSizeLessThanOrEqualTo(3);
  }

  @Test
  void aGangsMemberLeavesTheNodeThatIsHeldForIt() throws IOException {
    GpuOutcome outcome = play(nodes(3).step("0s", BREAK).at("1m", job("train", "team", 8).gang(2).preferring("n0", "n1")), "10m");

    assertThat(outcome.nodes("train")).containsExactlyInAnyOrder("n0", "n1", "n2");
  }

  @Test
  void aGangLeavesTheRackThatItsPlacementPrefers() throws IOException {
    GpuStory story = new GpuStory().node(8, "rack: a").node(8, "rack: b").queue("team", 64).at("0s", job("resident", "team", 4).on("n0"))
        .step("1m", BREAK).at("2m", job("train", "team", 2).gang(2).preferring("n0")
            .annotated("kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack"));

    assertThat(play(story, "10m").nodes("train")).containsExactly("n0", "n0", "n1", "n1");
  }

  @Test
  void aJobLeavesTheNodeOfItsTurn() throws IOException {
    GpuOutcome outcome = play(nodes(2).at("0s", job("first", "team", 8).on("n0").runs("30m").deadline(2000),
        job("second", "team", 8).on("n1").runs("1800500ms")).step("1m", BREAK).at("2m", job("train", "team", 8).preferring("n0")), "40m");

    assertThat(outcome.report().get("timeline"))
        .anyMatch(entry -> entry.get("what").asString().equals("roomHeld") && entry.get("seconds").asInt() < 1800);
    assertThat(outcome.nodes("train")).containsExactly("n0", "n1");
  }

  /** Both nodes are in use until unknown times, and the rejecting one lacks less. */
  @Test
  void aTurnReservesAHealthyNodeRatherThanTheRejectingOne() throws IOException {
    GpuStory story = nodes(2).withArg("Backfill", "lostMemberHold: 0s, holdAfter: 1m")
        .at("0s", job("short", "team", 4).on("n1").runs("6m"), job("long", "team", 4).on("n1").runs("8m"))
        .step("1m", BREAK + ", count: 1").at("2m", job("train", "team", 8)).at("2m3s", job("small", "team", 1).on("n0"))
        .at("5m", job("younger", "team", 4).on("n1"));
    GpuOutcome outcome = play(story, "10m");

    assertThat(outcome.nodes("train")).containsExactly("n0", "n1");
    assertThat(outcome.nodes("younger")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"n0, n2", "n2, n0"})
  void aPlanMovesAReplicaToAnotherNode(String broken, String healthy) throws IOException {
    GpuStory story = nodes(3).withOnly("GpuPacking").withPlans()
        .at("0s", job("left", "team", 4).on("n0").priority("urgent"), job("right", "team", 4).on("n2").priority("urgent"))
        .step("1m", "break: " + broken + ", fault: refusesPods").step("1m", "cordon: " + healthy)
        .at("1m", deployment("serve", "team", 4).preferring(broken))
        .step("2m", "uncordon: " + healthy).at("2m", job("whole", "team", 8));
    GpuOutcome outcome = play(story, "5m");

    assertThat(outcome.nodes("serve")).containsExactly(broken, "n1", healthy);
    assertThat(outcome.nodes("whole")).containsExactly("n1");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void withoutOtherRoomAJobRetriesAtOnceAndEvictsNothing(int members) throws IOException {
    GpuOutcome outcome = play(nodes(2).at("0s", job("low", "team", 8).on("n1").priority("best-effort"))
        .step("1m", BREAK + ", count: " + members).at("2m", job("train", "team", 4).gang(members)), "10m");

    assertThat(outcome.nodes("train")).hasSize(2 * members).containsOnly("n0");
    assertThat(outcome.starts("train")).containsOnly(2);
    assertThat(outcome.nodes("low")).containsExactly("n1");
    assertThat(outcome.minutes("preempted", "low")).isEmpty();
  }

  @Test
  void aPodRetriesRatherThanTakeTheRoomOfALostMember() throws IOException {
    GpuStory story = nodes(3).queue("borrower", 0).at("0s", job("gang", "borrower", 8).gang(2).preferring("n1", "n2"))
        .step("1m", "break: n0, fault: refusesPods, count: 5").at("2m", deployment("serve", "team", 8))
        .step("2m", "finish: pod/gang-0-*, exitCode: 1");
    GpuOutcome outcome = play(story, "10m");

    assertThat(outcome.nodes("serve")).hasSize(6).containsOnly("n0");
    assertThat(outcome.nodes("gang")).hasSize(3).doesNotContain("n0");
  }

  @Test
  void aRejectedMemberPassesATurnLikeAnyLostMember() throws IOException {
    GpuStory story = nodes(3).at("0s", job("train", "team", 8).gang(2).preferring("n0", "n1")).at("1m", job("big", "team", 8).gang(3))
        .step("30m", BREAK).step("30m", "finish: pod/train-0-*, exitCode: 1");
    GpuOutcome outcome = play(story, "35m");

    assertThat(outcome.report().get("timeline"))
        .anyMatch(entry -> entry.get("what").asString().equals("roomHeld") && entry.get("seconds").asInt() < 1800);
    assertThat(outcome.nodes("train")).endsWith("n0", "n2");
  }

  /** One member of the job is rejected by n0. During its back-off, a younger job arrives that prefers the only spare node. */
  private static GpuStory youngerJobArrives(boolean claims, int members) {
    GpuStory story = (claims ? GpuStory.withClaims() : new GpuStory()).queue("team", 64);
    for (int i = 0; i <= members; i++) {
      story.node(8, "");
    }
    return story.step("0s", BREAK).at("1m", job("train", "team", 8).gang(members).preferring("n0", "n1"))
        .at("1m5s", job("younger", "team", 8).preferring("n" + members));
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "false, 2", "true, 1", "true, 2"})
  void theHoldOfARejectedPodKeepsAHealthyNodeFromAYoungerJob(boolean claims, int members) throws IOException {
    GpuOutcome outcome = play(youngerJobArrives(claims, members), "3m");

    assertThat(outcome.nodes("train")).hasSize(members + 1).containsOnlyOnce("n0").endsWith("n" + members);
    assertThat(outcome.nodes("younger")).containsOnly("n0");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aMovedHoldOutlastsARestart(int members) throws IOException {
    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofSeconds(64), youngerJobArrives(false, members), "68s", folder);

    assertThat(outcome.nodes("younger")).containsExactly("n0");
  }

  @ParameterizedTest
  @CsvSource({"4, 1", "8, 0"})
  void twoMovedHoldsShareANodeOnlyIfBothFit(int gpus, int bindingsOfYounger) throws IOException {
    GpuStory story = new GpuStory().node(16, "").node(8, "").queue("team", 64).queue("other", 64).step("0s", BREAK)
        .at("1m", job("first", "other", gpus).preferring("n0")).at("1m2s", job("second", "team", gpus).preferring("n0"))
        .at("1m5s", job("younger", "team", 16));
    GpuOutcome outcome = play(story, "68s");

    assertThat(outcome.nodes("second")).containsExactly("n0");
    assertThat(outcome.nodes("younger")).hasSize(bindingsOfYounger);
  }

  @Test
  void manyMovedHoldsFillOneNodeAfterAnother() throws IOException {
    GpuStory story = new GpuStory().node(24, "").queue("team", 128).step("0s", BREAK);
    IntStream.range(0, 4).forEach(_ -> story.node(8, ""));
    IntStream.range(0, 12).forEach(i -> story.at("1m", job("small" + (char) ('a' + i), "team", 2).preferring("n0")));
    story.step("1m5s", "cordon: n0").at("1m5s", job("younger", "team", 8).pods(2));

    assertThat(play(story, "68s").nodes("younger")).containsExactly("n4");
  }

  @Test
  void aHoldDoesNotMoveToRoomThatIsHeldForAnotherQueue() throws IOException {
    GpuStory story = nodes(2).queue("other", 8).at("0s", job("crashes", "other", 8).on("n1")).step("0s", BREAK)
        .step("59s", "finish: pod/crashes-*, exitCode: 1").at("1m", job("train", "team", 8).preferring("n0"))
        .at("1m5s", job("younger", "team", 8).on("n0"));
    GpuOutcome outcome = play(story, "68s");

    assertThat(outcome.nodes("train")).containsExactly("n0");
    assertThat(outcome.nodes("younger")).isEmpty();
  }

  @Test
  void theHoldOfARejectedMemberStaysInTheRackOfItsGang() throws IOException {
    GpuStory story = new GpuStory().node(8, "rack: a").node(8, "rack: a").node(8, "rack: b").queue("team", 64)
        .step("0s", BREAK + ", count: 1")
        .at("1m",
            job("train", "team", 8).gang(2).annotated("kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack"))
        .at("1m5s", job("younger", "team", 8).preferring("n0"));
    GpuOutcome outcome = play(story, "3m");

    assertThat(outcome.nodes("train")).containsExactlyInAnyOrder("n0", "n0", "n1");
    assertThat(outcome.nodes("younger")).containsExactly("n2");
  }

  /** The job is rejected by n0 while n1 is full. During its back-off, n0 fills with a pod that is the cheaper victim. */
  private static GpuStory bothNodesFill(GpuStory story, String victims, Work urgent, int members) {
    return story.at("0s", job("dear", victims, 8).on("n1").priority("train")).step("1m", BREAK + ", count: " + members)
        .at("2m", urgent.priority("urgent"))
        .at("2m3s", job("cheap", victims, 8).on("n0").priority("best-effort"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"GpuCluster", "GpuPacking"})
  void aPreemptionThatIsNeededAnywayTakesAnotherNode(String plugin) throws IOException {
    GpuOutcome outcome = play(
        bothNodesFill(nodes(2).withOnly(plugin).withArg("Backfill", "lostMemberHold: 0s"), "team", job("urgent", "team", 8), 1), "10m");

    assertThat(outcome.starts("cheap")).startsWith(2);
    assertThat(outcome.nodes("urgent")).containsExactly("n0", "n1");
  }

  @Test
  void aReclaimThatIsNeededAnywayTakesAnotherNode() throws IOException {
    GpuStory story = nodes(2).queue("borrower", 0, -1, "reclaimMinRuntime: 0s");
    GpuOutcome outcome = play(bothNodesFill(story, "borrower", job("urgent", "team", 8), 1), "30m");

    assertThat(outcome.starts("cheap")).startsWith(2);
    assertThat(outcome.nodes("urgent")).containsExactly("n0", "n1");
  }

  @Test
  void aGangWithoutAQueuePreemptsOnAnotherNode() throws IOException {
    GpuStory story = nodes(2).withOnly("GpuPacking", "VolcanoPodGroups")
        .add("{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: both}, spec: {minMember: 2}}");
    GpuOutcome outcome =
        play(bothNodesFill(story, "team", job("urgent", "team", 4).pods(2).podAnnotated("scheduling.k8s.io/group-name: both"), 2), "10m");

    assertThat(outcome.starts("cheap")).startsWith(2);
    assertThat(outcome.nodes("urgent")).containsExactly("n0", "n0", "n1", "n1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GpuCluster", "GpuPacking"})
  void aPreemptionUsesTheRejectingNodeIfTheOtherLosesFarMore(String plugin) throws IOException {
    GpuStory story = nodes(2).withOnly(plugin).withArg("Backfill", "lostMemberHold: 0s")
        .at("0s", job("dear", "team", 8).on("n1").priority("best-effort")).step("3h", BREAK + ", count: 1")
        .at("3h2m", job("urgent", "team", 8).priority("urgent")).at("3h2m3s", job("cheap", "team", 8).on("n0").priority("best-effort"));
    GpuOutcome outcome = play(story, "3h10m");

    assertThat(outcome.starts("cheap")).containsExactly(182);
    assertThat(outcome.nodes("urgent")).containsExactly("n0", "n0");
    assertThat(outcome.minutes("preempted", "dear")).isEmpty();
  }

  @Test
  void aGangThatSpansTheRejectingNodeGoesForItsRoomOnTheOther() throws IOException {
    GpuStory story = nodes(2).withArg("Backfill", "lostMemberHold: 0s").at("0s", job("fixed", "team", 5).on("n1").priority("urgent"))
        .step("1m", BREAK + ", count: 1").at("2m", job("urgent", "team", 3).priority("urgent").preferring("n0"))
        .step("1m", "cordon: n1").step("2m2s", "uncordon: n1")
        .at("2m3s", job("cheap", "team", 5).on("n0").priority("train")).at("2m4s", job("pair", "team", 3).gang(2).priority("train"));
    GpuOutcome outcome = play(story, "10m");

    assertThat(outcome.nodes("pair")).contains("n0", "n1");
    assertThat(outcome.nodes("urgent")).containsExactly("n0", "n1");
    assertThat(outcome.minutes("preempted", "cheap")).isEmpty();
  }

  @Test
  void aReclaimingReplicaDoesNotFollowOtherServersToTheRejectingNode() throws IOException {
    GpuStory story = nodes(2).queue("borrower", 0, -1, "reclaimMinRuntime: 0s")
        .at("0s", deployment("resident", "team", 4).on("n0"), job("others", "borrower", 4).pods(2).on("n1"))
        .step("1m", BREAK).at("2m", deployment("serve", "team", 4)).apply("2m5s", deployment("serve", "team", 4).pods(0))
        .step("2m10s", "repair: n0").at("2m20s", job("cheap", "borrower", 4).on("n0")).apply("3m", deployment("serve", "team", 4));
    GpuOutcome outcome = play(story, "10m");

    assertThat(outcome.starts("cheap")).startsWith(2);
    assertThat(outcome.nodes("serve")).startsWith("n0").endsWith("n1");
  }

  @ParameterizedTest
  @CsvSource({"n0, n1", "n1, n0"})
  void aPlanFreesAnotherNodeForAPendingPod(String broken, String healthy) throws IOException {
    GpuStory story = nodes(2).withOnly("GpuPacking").withPlans().step("0s", "cordon: " + broken).at("1s", deployment("first", "team", 4))
        .step("1m", "uncordon: " + broken).step("1m", "cordon: " + healthy)
        .step("1m", "break: " + broken + ", fault: refusesPods, count: 1")
        .at("2m", job("whole", "team", 8)).at("2m3s", deployment("second", "team", 4)).step("2m5s", "uncordon: " + healthy);
    GpuOutcome outcome = play(story, "6m");

    assertThat(outcome.nodes("second")).containsExactly(broken);
    assertThat(outcome.nodes("whole")).containsExactly(broken, healthy);
  }

  @Test
  void aPreemptionUsesTheRejectingNodeIfNoOtherHelps() throws IOException {
    GpuStory story = nodes(1).queue("borrower", 0).step("1m", BREAK + ", count: 1").at("2m", job("urgent", "team", 8))
        .at("2m3s", job("cheap", "borrower", 8));
    GpuOutcome outcome = play(story, "30m");

    assertThat(outcome.starts("cheap")).containsExactly(2);
    assertThat(outcome.nodes("urgent")).containsExactly("n0", "n0");
  }

  @Test
  void aJobMeetsEachOfManyBadNodesOnceDespiteItsGrowingBackOff() throws IOException {
    GpuStory story = nodes(9);
    List<String> bad = List.of("n0", "n1", "n2", "n3", "n4", "n5", "n6", "n7");
    bad.forEach(node -> story.step("0s", "break: " + node + ", fault: refusesPods"));
    story.at("1m", job("train", "team", 8).preferring(bad.toArray(String[]::new)));

    assertThat(play(story, "1h").nodes("train")).hasSize(9).doesNotHaveDuplicates().endsWith("n8");
  }

  @Test
  void thePlainProfileReturnsToThePreferredNodeAsUpstream() throws IOException {
    GpuOutcome outcome = play(nodes(2).withOnly("NodeAffinity").step("0s", BREAK).at("1m", job("train", "team", 2).preferring("n0")), "3m");

    assertThat(outcome.nodes("train")).hasSizeGreaterThan(2).containsOnly("n0");
  }

  @Test
  void aJobsWaitDoesNotEndWithARejectedBinding() throws IOException {
    GpuOutcome outcome = play(nodes(1).step("0s", BREAK + ", count: 2").at("1m", job("train", "team", 8)), "10m");

    assertThat(outcome.seconds("bound", "train")).containsExactly(60, 70, 90);
    assertThat(outcome.report().at("/jobWaits/0/longestWaitSeconds").asInt()).isEqualTo(30);
  }
}
