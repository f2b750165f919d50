package io.berth.app.internal.simulate.gangs;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A pool grows from zero for {@code gang}. Its nodes register at minute 2, and {@code a} starts at minute 4. */
@ExtendWith(CheckedShortcuts.class)
@Tag("queues")
class NewNodesScenarioTest {

  @TempDir private Path folder;

  private static Work gang(int members) {
    return job("gang", "research", 8).gang(members);
  }

  private static GpuStory growing(boolean claims, Work gang, String labelsOfB) {
    return (claims ? GpuStory.withClaims() : new GpuStory()).queue("research", 24).queue("students", 0)
        .add("{apiVersion: v1, kind: Node, metadata: {name: system}, status: {allocatable: {cpu: 4, memory: 8Gi}}}")
        .at("1m", gang).registers("2m", "a", "rack: r1, nvidia.com/gpu.product: H100").registers("2m", "b", labelsOfB).starts("4m", "a");
  }

  private static GpuStory besideSmallJob(Work gang, String labelsOfB) {
    return growing(false, gang, labelsOfB).at("3m", job("small", "research", 1));
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "14m", folder);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, research, train", "true, research, train", "false, students, urgent", "true, students, train"})
  void neitherALaterJobNorABorrowerTakesTheFirstNode(boolean claims, String queue, String priority) throws IOException {
    GpuOutcome outcome =
        play(growing(claims, gang(2), "").at("3m", job("small", queue, 1).priority(priority)).opens("3m", "b").starts("7m", "b"));

    assertThat(outcome.starts("gang")).containsExactly(7, 7);
    assertThat(outcome.starts("small")).isEmpty();
  }

  @Test
  void aGangThatHasItsTurnOnBusyNodesKeepsTheNewOneToo() throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(2).queue("research", 24, 24, "").queue("vision", 16)
        .at("0s", job("busy", "vision", 8).gang(2).deadline(7200)).at("1m", gang(2)).at("3m", job("small", "research", 1).deadline(3600))
        .registers("7m", "a", "").registers("7m", "b", "").starts("9m", "a").starts("10m", "b"));

    assertThat(outcome.starts("gang")).containsExactly(10, 10);
  }

  @Test
  void theGangIsFirstAsSoonAsTheJobAheadHasItsNode() throws IOException {
    GpuOutcome outcome =
        play(besideSmallJob(job("gang", "research", 4).gang(3), "").at("0s", job("ahead", "research", 4)).starts("7m", "b"));

    assertThat(outcome.starts("gang")).containsExactly(7, 7, 7);
  }

  @Test
  void withoutTheArgumentNoNodeIsKept() throws IOException {
    assertThat(play(besideSmallJob(gang(2), "").withArg("Backfill", "newNodeHold: 0s")).starts("small")).containsExactly(4);
  }

  @Test
  void bothJobsAreToldWhatTheyWaitFor() throws IOException {
    GpuOutcome outcome = GpuOutcome.of(besideSmallJob(gang(2), ""), "6m", folder);

    assertThat(outcome.message("gang")).contains("The gang waits for node b to start; its other nodes are kept for it until");
    assertThat(outcome.message("small")).startsWith("The free room is held for the start of gang default/gang, whose other nodes are");
  }

  @Test
  void furtherNodesDoNotExtendTheWaitForOneThatNeverStarts() throws IOException {
    GpuOutcome outcome = play(growing(false, gang(3), "").registers("2m", "c", "").at("3m", job("later", "research", 8).pods(2))
        .starts("7m", "b").registers("8m", "d", ""));

    assertThat(outcome.starts("later")).containsExactly(9, 9);
  }

  @Test
  void aRunWithoutAnEndWaitsUntilTheHoldExpires() throws IOException {
    assertThat(GpuOutcome.settled(besideSmallJob(gang(2), ""), folder).starts("small")).containsExactly(9);
  }

  @Test
  void aRestartNeitherEndsNorExtendsTheHold() throws IOException {
    assertThat(GpuOutcome.withRestart(Duration.ofMinutes(6), besideSmallJob(gang(2), ""), "14m", folder).starts("small"))
        .containsExactly(9);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"delete: node/b", "cordon: b", "lose: b"})
  void theHoldEndsWhenTheOtherNodeIsGivenUp(String step) throws IOException {
    assertThat(play(besideSmallJob(gang(2), "").step("6m", step)).starts("small")).containsExactly(6);
  }

  @Test
  void noNodeIsKeptIfTooFewAreStarting() throws IOException {
    assertThat(play(besideSmallJob(gang(3), "")).starts("small")).containsExactly(4);
  }

  @Test
  void noNodeIsKeptForABorrower() throws IOException {
    assertThat(play(besideSmallJob(job("gang", "students", 8).gang(2), "")).starts("small")).containsExactly(4);
  }

  @ParameterizedTest
  @CsvSource({"0s, train", "3m, urgent"})
  void aJobThatIsAheadInTheTeamsLineGetsTheNode(String submitted, String priority) throws IOException {
    assertThat(play(growing(false, gang(2), "").at(submitted, job("ahead", "research", 1).priority(priority))).starts("ahead"))
        .containsExactly(4);
  }

  @Test
  void anOlderJobThatCanNeverRunDoesNotCostTheGangItsNode() throws IOException {
    assertThat(play(besideSmallJob(gang(2), "").at("0s", job("huge", "research", 9)).starts("7m", "b")).starts("gang")).containsExactly(7,
        7);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      rack: r1                                              | 9
      rack: r2                                              | 4
      rack: r1, nvidia.com/gpu.product: T4                  | 4
      rack: r1, node.kubernetes.io/instance-type: m5.metal  | 4
      """)
  void onlyStartingNodesCountThatWillSuitTheGang(String labelsOfB, int startOfSmall) throws IOException {
    Work gang = gang(2).annotated("kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack")
        .spec("nodeSelector: {nvidia.com/gpu.product: H100}");

    assertThat(play(besideSmallJob(gang, labelsOfB)).starts("small")).containsExactly(startOfSmall);
  }

  @Test
  void twoGangsDoNotSplitTheNodesOfOne() throws IOException {
    GpuOutcome outcome = play(growing(false, gang(2), "").queue("vision", 24).at("2m", job("other", "vision", 8).gang(2))
        .registers("2m", "c", "").starts("5m", "b"));

    assertThat(List.of(outcome.starts("gang"), outcome.starts("other"))).containsExactlyInAnyOrder(List.of(5, 5), List.of());
  }

  /** The gang is stale after minute 6. */
  private static GpuStory replacingLostNode(String queue) {
    return GpuStory.nodes(2).queue("research", 24).queue("students", 0).at("0s", job("gang", queue, 8).gang(2))
        .step("1m", "delete: node/n0").at("2m", job("small", queue, 1)).registers("4m", "a", "");
  }

  @Test
  void aBrokenGangKeepsItsWorkUntilItsNewNodeHasStarted() throws IOException {
    GpuOutcome outcome = play(replacingLostNode("research").starts("8m", "a"));

    assertThat(outcome.starts("gang")).containsExactly(0, 0, 8);
    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"research, 5m, 11", "research, 0s, 6", "students, 5m, 6"})
  void aBrokenGangWaitsOnlyWithinItsQuotaAndForTheLengthOfTheHold(String queue, String hold, int evicted) throws IOException {
    GpuStory story = replacingLostNode(queue).registers("10m", "b", "").withArg("Backfill", "newNodeHold: " + hold);

    assertThat(play(story).minutes("preempted", "gang")).containsExactly(evicted);
  }

  /** The only node is busy since {@code victimStart}. At minute 10 a node registers, and {@code asker} arrives. */
  private static GpuStory besideVictim(boolean claims, String queueOfVictim, String victimStart, Work asker) {
    return (claims ? GpuStory.withClaims() : new GpuStory()).node(8, "").queue("research", 16).queue("students", 0)
        .at(victimStart, job("victim", queueOfVictim, 8)).registers("10m", "new", "").at("10m", asker.priority("urgent"));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, students, false", "true, students, true", "false, research, true", "true, research, false"})
  void aJobWaitsUpToTwoMinutesForAStartingNodeInsteadOfDestroyingMuchWork(boolean claims, String queueOfVictim, boolean isGang)
      throws IOException {
    Work asker = isGang ? job("asker", "research", 4).gang(2) : job("asker", "research", 8);
    GpuOutcome inTime = play(besideVictim(claims, queueOfVictim, "0s", asker).starts("11m", "new"));
    GpuOutcome late = play(besideVictim(claims, queueOfVictim, "0s", asker).registers("11m", "next", ""));

    assertThat(inTime.starts("asker")).containsOnly(11);
    assertThat(inTime.minutes("preempted", "victim")).isEmpty();
    assertThat(late.minutes("preempted", "victim")).containsExactly(12);
  }

  @ParameterizedTest
  @ValueSource(strings = {"students", "research"})
  void thatJobIsToldOfTheNode(String queueOfVictim) throws IOException {
    assertThat(GpuOutcome.of(besideVictim(false, queueOfVictim, "0s", job("asker", "research", 8)), "11m", folder).message("asker"))
        .contains("the job waits for node new to start, and evicts no other job before 2026");
  }

  @Tag("slow")
  @Test
  void nobodyWaitsForALittleLossOrAUselessNodeAndNoServerDoes() throws IOException {
    assertThat(List.of(
        besideVictim(false, "students", "7m", job("asker", "research", 8)),
        besideVictim(false, "students", "0s", job("asker", "research", 8).on("n0")),
        besideVictim(false, "students", "0s", GpuStory.deployment("asker", "research", 8)),
        besideVictim(false, "students", "0s", job("asker", "research", 8)).withArg("Backfill", "newNodeHold: 0s")))
        .allSatisfy(story -> assertThat(play(story).minutes("preempted", "victim")).containsExactly(10));
  }

  @Test
  void onlyAsManyJobsWaitAsNodesAreStarting() throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(2).queue("research", 16).queue("students", 0).at("0s", job("victim", "students", 8).pods(2))
        .registers("10m", "new", "").at("10m", job("first", "research", 8), job("second", "research", 8)).starts("11m", "new"));

    assertThat(outcome.minutes("preempted", "victim")).containsExactly(10);
  }

  @Test
  void aLargeBrokenGangDoesNotIdleToSaveLittle() throws IOException {
    GpuOutcome outcome = play(GpuStory.nodes(6).queue("research", 40).queue("students", 0).at("0s", job("victim", "students", 8).on("n5"))
        .at("1m", gang(5)).registers("10m", "new", "").step("10m", "delete: node/n0"));

    assertThat(outcome.minutes("preempted", "victim")).containsExactly(10);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"0, gang, 7", "8, other, 5"})
  void ifALaterJobUsesUpTheQuotaTheGangKeepsItsNodeOnlyAgainstBorrowers(int quota, String winner, int minute) throws IOException {
    GpuOutcome outcome = play(growing(false, gang(2), "").queue("vision", quota).at("270s", job("other", "vision", 8).on("a"))
        .node(16, "", "taints: [{key: large, effect: NoSchedule}]")
        .at("5m", job("later", "research", 16).spec("tolerations: [{key: large, operator: Exists}]")).starts("7m", "b"));

    assertThat(outcome.starts("later")).containsExactly(5);
    assertThat(outcome.starts(winner)).containsOnly(minute);
  }
}
