package io.berth.app.internal.simulate.preemption;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The room for which the job {@code urgent} preempts {@code minor} at second 1200. A pod usually stops in 30 seconds. */
@ExtendWith(CheckedShortcuts.class)
@Tag("queues")
class PreemptorsRoomScenarioTest {
  private static final String NEW_VERSION = "subdomain: v2";

  @TempDir private Path folder;

  private static Work llm(int gpus, int graceSeconds, String strategy) {
    return deployment("llm", "serving", gpus).priority("inference").strategy(strategy)
        .spec("terminationGracePeriodSeconds: " + graceSeconds);
  }

  private static Work slowReplica() {
    return llm(4, 120, "rollingUpdate: {maxSurge: 0, maxUnavailable: 1}");
  }

  /** Returns a story with the nodes {@code n0} for the service and {@code n1} for the two jobs, of four GPUs each. */
  private static GpuStory preemption(boolean claims, int members) {
    Work urgent = job("urgent", "research", 4 / members).pods(members);
    return (claims ? GpuStory.withClaims() : new GpuStory()).node(4, "").node(4, "").queue("serving", 4).queue("research", 4)
        .queue("students", 0).at("0s", job("minor", "research", 4).on("n1").priority("best-effort")).at("10s", slowReplica())
        .at("20m", members == 1 ? urgent : urgent.gang(members));
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 1", "false, 4", "true, 4"})
  void aReplicaOfAnotherQueueWaitsForItsPredecessor(boolean claims, int members) throws IOException {
    GpuStory story = preemption(claims, members).apply("20m10s", slowReplica().spec(NEW_VERSION));

    GpuOutcome outcome = GpuOutcome.of(story, "24m", folder);

    assertThat(outcome.seconds("bound", "urgent")).hasSize(members).containsOnly(1230);
    assertThat(outcome.seconds("bound", "llm")).containsExactly(10, 1330);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void theRoomStaysClosedToOtherQueuesOverARestart(int members) throws IOException {
    GpuStory story = preemption(false, members).apply("20m10s", slowReplica().spec(NEW_VERSION));

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofSeconds(1215), story, "24m", folder);

    assertThat(outcome.seconds("bound", "urgent")).hasSize(members).containsOnly(1230);
    assertThat(outcome.seconds("bound", "llm")).containsExactly(10, 1330);
  }

  @ParameterizedTest
  @CsvSource({"false, 30, 120", "true, 30, 120", "false, 120, 30", "true, 120, 30"})
  void twoQueuesThatPreemptOnOneNodeEachGetTheRoomOfTheirVictim(boolean claims, int firstGrace, int secondGrace) throws IOException {
    Work minor = job("minor", "research", 4).priority("best-effort").spec("terminationGracePeriodSeconds: " + firstGrace);
    Work batch = job("batch", "serving", 4).pods(2).spec("terminationGracePeriodSeconds: " + secondGrace);
    GpuStory story = (claims ? GpuStory.withClaims() : new GpuStory()).node(12, "").queue("serving", 8).queue("research", 4)
        .at("0s", minor, batch).at("20m", job("urgent", "research", 4)).at("20m5s", job("chief", "serving", 4).priority("urgent"));

    GpuOutcome outcome = GpuOutcome.of(story, "24m", folder);

    assertThat(outcome.seconds("bound", "urgent")).containsExactly(1200 + firstGrace);
    assertThat(outcome.seconds("bound", "chief")).containsExactly(1205 + secondGrace);
    assertThat(outcome.seconds("preempted", "batch")).containsExactly(1205);
  }

  @Test
  void aHigherPriorityOfTheSameQueueTakesTheRoom() throws IOException {
    GpuStory story = preemption(false, 1).at("20m10s", job("chief", "research", 4).priority("urgent"));

    GpuOutcome outcome = GpuOutcome.of(story, "24m", folder);

    assertThat(outcome.seconds("bound", "chief")).containsExactly(1230);
    assertThat(outcome.starts("urgent")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, chief", "4, urgent"})
  void aHigherPriorityWithinItsQuotaTakesTheRoomOnlyFromABorrower(int quotaOfPreemptor, String first) throws IOException {
    GpuStory story = new GpuStory().node(4, "").queue("serving", 4).queue("research", quotaOfPreemptor)
        .at("0s", job("minor", "research", 4).priority("best-effort")).at("20m", job("urgent", "research", 4))
        .at("20m10s", job("chief", "serving", 4).priority("urgent"));

    GpuOutcome outcome = GpuOutcome.of(story, "21m", folder);

    assertThat(outcome.seconds("bound", first)).containsExactly(1230);
  }

  /** The preemptor borrows n0. The job {@code young} borrows n1, and is protected until second 1310. */
  private static GpuStory besideYoungBorrower(boolean claims, int members) {
    return besideYoungBorrower(claims, members, "");
  }

  private static GpuStory besideYoungBorrower(boolean claims, int members, String ofResearch) {
    Work urgent = job("urgent", "research", 8 / members).pods(members).on("n0");
    return (claims ? GpuStory.withClaims() : new GpuStory()).node(8, "").node(8, "").queue("serving", 8)
        .queue("research", 0, -1, ofResearch).at("0s", job("minor", "research", 8).on("n0").priority("best-effort"))
        .at("19m50s", job("young", "students", 8).priority("best-effort")).at("20m", members == 1 ? urgent : urgent.gang(members));
  }

  @ParameterizedTest
  @CsvSource({"false, 1, false", "true, 1, false", "false, 2, true", "true, 2, true"})
  void anOwnerThatCanSoonReclaimElsewhereLeavesABorrowerItsRoom(boolean claims, int members, boolean isReplica) throws IOException {
    Work chief = isReplica ? deployment("chief", "serving", 4).priority("inference") : job("chief", "serving", 8).priority("urgent");
    GpuStory story = besideYoungBorrower(claims, members).queue("students", 0).at("20m15s", chief);

    GpuOutcome outcome = GpuOutcome.of(story, "30m", folder);

    assertThat(outcome.seconds("bound", "urgent")).hasSize(members).containsOnly(1230);
    assertThat(outcome.seconds("preempted", "urgent")).isEmpty();
    assertThat(outcome.seconds("bound", "chief")).containsExactly(1340);
  }

  @Test
  void theOwnerLeavesItTheRoomOverARestart() throws IOException {
    GpuStory story = besideYoungBorrower(false, 1).queue("students", 0).at("20m15s", job("chief", "serving", 8).priority("urgent"));

    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofSeconds(1220), story, "24m", folder);

    assertThat(outcome.seconds("bound", "urgent")).containsExactly(1230);
    assertThat(outcome.seconds("bound", "chief")).containsExactly(1340);
  }

  @Test
  void anOwnerTakesTheRoomIfTheOtherBorrowerIsProtectedForLong() throws IOException {
    GpuStory story = besideYoungBorrower(false, 1).queue("students", 0, -1, "reclaimMinRuntime: 1h")
        .at("20m15s", job("chief", "serving", 8).priority("urgent"));

    assertThat(GpuOutcome.of(story, "21m", folder).seconds("bound", "chief")).containsExactly(1230);
  }

  @Test
  void anOwnerDoesNotWaitForAUselessVictim() throws IOException {
    GpuStory story = besideYoungBorrower(false, 1, "reclaimMinRuntime: 1h").queue("students", 0)
        .at("20m15s", job("chief", "serving", 8).priority("urgent").on("n0"));

    assertThat(GpuOutcome.of(story, "24m", folder).seconds("bound", "chief")).containsExactly(1230);
  }

  @Test
  void twoOwnersDoNotWaitForTheSameVictim() throws IOException {
    GpuStory story = besideYoungBorrower(false, 1, "reclaimMinRuntime: 1h").queue("students", 0).queue("vision", 8)
        .at("20m15s", job("chief", "serving", 8).priority("urgent"), job("deputy", "vision", 8).priority("urgent"));

    GpuOutcome outcome = GpuOutcome.of(story, "24m", folder);

    assertThat(outcome.starts("chief")).hasSize(1);
    assertThat(outcome.starts("deputy")).hasSize(1);
  }

  @Test
  void anOwnerWithoutVictimsTakesTheFreePartOfTheRoomAtOnce() throws IOException {
    GpuStory story = new GpuStory().node(8, "").queue("serving", 4).queue("research", 0)
        .at("0s", job("minor", "research", 4).priority("best-effort")).at("20m", job("urgent", "research", 8))
        .at("20m15s", job("chief", "serving", 4).priority("urgent"));

    assertThat(GpuOutcome.of(story, "24m", folder).seconds("bound", "chief")).containsExactly(1215);
  }

  @ParameterizedTest
  @CsvSource({"1140, 1", "1140, 4", "1210, 1", "1210, 4"})
  void aPreemptorLeavesTheDevicesOfAReplicaAloneUntilThoseOfItsVictimAreReleased(int rollout, int members) throws IOException {
    Work urgent = job("urgent", "research", 4 / members).pods(members);
    GpuStory story = GpuStory.withClaims().node(12, "").queue("serving", 8).queue("research", 4).queue("students", 0)
        .at("0s", unevenReplicas()).at("10s", job("minor", "research", 4).priority("best-effort")).at("1m", job("guest", "students", 4))
        .apply(rollout + "s", unevenReplicas().spec(NEW_VERSION)).at("20m", members == 1 ? urgent : urgent.gang(members));

    GpuOutcome outcome = GpuOutcome.of(story, "26m", folder, "--claim-release-delay", "1s");

    assertThat(outcome.seconds("bound", "urgent")).hasSize(members).containsOnly(1231);
    assertThat(outcome.seconds("bound", "llm")).containsExactly(0, 0, rollout + 240, rollout + 241);
    assertThat(outcome.starts("guest")).isEmpty();
  }

  private static Work unevenReplicas() {
    return llm(4, 300, "type: Recreate").pods(2).podAnnotated("berth.io/simulated-stop-time: '1s,240s'");
  }
}
