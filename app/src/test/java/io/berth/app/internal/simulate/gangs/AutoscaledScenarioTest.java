package io.berth.app.internal.simulate.gangs;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.notebook;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that can grow, as {@code gpu-autoscaled.yaml} declares it. */
@Tag("queues")
class AutoscaledScenarioTest {
  private static final String ARGUMENT = "nodeProvisionTime: 3m";

  @TempDir private Path folder;

  private static GpuStory growing(int nodes) {
    return GpuStory.nodes(nodes).withArg("QueueCapacity", ARGUMENT);
  }

  private static GpuStory besideBorrower() {
    return growing(1).queue("research", 8).queue("students", 0).at("0s", job("guest", "students", 8));
  }

  private static GpuStory withNewNode(String registers, String starts, GpuStory story) {
    return story.registers(registers, "new", "").starts(starts, "new");
  }

  /** The team may use two nodes, and has one. Its gang needs both, and is overtaken unless it reserves the limit. */
  private static GpuStory gangAtLimit() {
    return growing(1).queue("research", 16, 16, "").at("0s", job("first", "research", 2).runs("20m"))
        .at("1m", job("gang", "research", 8).gang(2)).at("10m", job("later", "research", 2).runs("20m"));
  }

  private GpuOutcome play(GpuStory story, String until) throws IOException {
    return GpuOutcome.of(story, until, folder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"../examples/config", "../charts/berth/examples"})
  void theExampleDiffersFromTheGpuClusterOnlyInTheArgument(String place) throws IOException {
    List<String> plain = Files.readAllLines(Path.of(place, "gpu-cluster.yaml"));
    List<String> growing = Files.readAllLines(Path.of(place, "gpu-autoscaled.yaml"));

    assertThat(growing.subList(1, plain.size())).isEqualTo(plain.subList(1, plain.size()));
    assertThat(String.join(" ", growing.subList(plain.size(), growing.size())))
        .matches("(config: +profiles: +- schedulerName: berth)? +pluginConfig: +- name: QueueCapacity +args: +" + ARGUMENT + " #[^:]*");
  }

  @Test
  void aJobTakesTheNodeThatRegistersAfterItsArrival() throws IOException {
    GpuOutcome outcome = play(withNewNode("61m", "62m30s", besideBorrower().at("1h", job("mine", "research", 8))), "70m");

    assertThat(outcome.starts("mine")).containsExactly(62);
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  @Test
  void itEvictsWhenTheTimeIsUp() throws IOException {
    GpuStory story = besideBorrower().at("1h", job("mine", "research", 8));

    assertThat(play(story, "61m").message("mine")).contains("The job waits until 2026-01-01T01:03:00Z for a node from an autoscaler");
    assertThat(play(story, "70m").minutes("preempted", "guest")).containsExactly(63);
  }

  @Test
  void aPreemptorWaitsToo() throws IOException {
    GpuStory story = growing(1).queue("research", 16).at("0s", job("minor", "research", 8).priority("best-effort"));

    assertThat(play(story.at("1h", job("mine", "research", 8)), "70m").minutes("preempted", "minor")).containsExactly(63);
  }

  @Tag("slow")
  @Test
  void serversSessionsAndJobsWithTheirOwnDelayDoNotWait() throws IOException {
    for (Work work : List.of(deployment("mine", "research", 8), notebook("mine", "research", 8),
        job("mine", "research", 8).podAnnotated("kai.scheduler/preemption-delay: 0s"))) {
      assertThat(play(besideBorrower().at("1h", work), "70m").minutes("preempted", "guest")).containsExactly(60);
    }
  }

  @Test
  void aCheapEvictionDoesNotWait() throws IOException {
    assertThat(play(besideBorrower().at("3m", job("mine", "research", 8)), "10m").minutes("preempted", "guest")).containsExactly(3);
  }

  @Test
  void aJobThatItsLimitKeepsFromAskingDoesNotWait() throws IOException {
    GpuStory story = growing(1).queue("research", 8, 8, "").at("0s", job("minor", "research", 8).priority("best-effort"));

    assertThat(play(story.at("1h", job("mine", "research", 8)), "70m").minutes("preempted", "minor")).containsExactly(60);
  }

  @Test
  void aJobThatHasAskedForLongDoesNotWaitAgain() throws IOException {
    GpuStory story = growing(1).queue("research", 8).queue("students", 8).at("0s", job("guest", "students", 8))
        .at("50m", job("mine", "research", 8)).step("1h", "patch: queue/students, with: {spec: {resources: {gpu: {quota: 0}}}}");

    assertThat(play(story, "70m").minutes("preempted", "guest")).containsExactly(60);
  }

  @Tag("slow")
  @Test
  void aBrokenGangIsNotEvictedWhileItWaits() throws IOException {
    GpuStory story = GpuStory.nodes(3).withArg("QueueCapacity", "nodeProvisionTime: 8m")
        .queue("research", 16).queue("students", 0).at("0s", job("gang", "research", 8).gang(2)).at("1m", job("guest", "students", 8))
        .step("3h", "delete: node/n0");
    GpuOutcome outcome = play(story, "200m");

    assertThat(outcome.minutes("preempted", "guest")).singleElement().satisfies(minute -> assertThat(minute).isGreaterThanOrEqualTo(188));
    assertThat(outcome.starts("gang")).hasSize(3);
  }

  @Test
  void aGangAtItsLimitAsksForNodesInItsTurn() throws IOException {
    GpuOutcome outcome = play(withNewNode("21m", "22m", gangAtLimit()), "30m");

    assertThat(outcome.starts("gang")).containsExactly(22, 22);
    assertThat(outcome.starts("later")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {8, 21})
  void aNewSchedulerKeepsTheLimitToo(int minute) throws IOException {
    GpuOutcome outcome = GpuOutcome.withRestart(Duration.ofMinutes(minute), withNewNode("22m", "23m", gangAtLimit()), "30m", folder);

    assertThat(outcome.starts("gang")).containsExactly(23, 23);
  }

  @Tag("slow")
  @Test
  void aGangThatNoNodeHelpsHoldsUpItsTeamOnceAndSaysSo() throws IOException {
    GpuStory story = gangAtLimit().at("40m", job("last", "research", 2));

    assertThat(play(story, "15m").message("gang")).contains("the queue's limit is held for this job");
    assertThat(play(story, "25m").message("gang")).contains("later jobs of queue research wait for it until 2026-01-01T00:26:00Z");
    GpuOutcome outcome = play(story, "50m");
    assertThat(outcome.starts("later")).containsExactly(26);
    assertThat(outcome.starts("last")).containsExactly(40);
  }

  @Tag("slow")
  @Test
  void urgentJobsDoNotProlongTheTurnForEver() throws IOException {
    GpuStory story = gangAtLimit();
    for (int minute = 22; minute < 50; minute += 3) {
      story.at(minute + "m", job("urgent" + minute, "research", 2).priority("urgent").runs("1m"));
    }

    assertThat(play(story, "45m").starts("later")).as("six minutes of asking from minute 20, and three interruptions").containsExactly(29);
  }

  @Tag("slow")
  @Test
  void anUrgentJobDoesNotEndTheTurnOfALateGang() throws IOException {
    GpuStory story = gangAtLimit().at("24m", job("urgent", "research", 2).priority("urgent").runs("1m"));

    assertThat(play(withNewNode("26m", "26m30s", story), "30m").starts("gang")).containsExactly(26, 26);
  }

  @Tag("slow")
  @Test
  void aNewSchedulerKeepsTheLimitOfAGangThatWaitsForItsLastNode() throws IOException {
    GpuStory story = growing(1).node(2, "").queue("research", 24, 24, "").at("0s", job("first", "research", 2).runs("20m"))
        .at("1m", job("gang", "research", 8).gang(3)).at("10m", job("later", "research", 2));
    withNewNode("21m", "22m30s", story.registers("22m", "last", "").starts("25m", "last"));

    assertThat(GpuOutcome.withRestart(Duration.ofMinutes(24), story, "30m", folder).starts("gang")).containsExactly(25, 25, 25);
  }

  @Tag("slow")
  @Test
  void aGangGoesOnWithItsTimeAfterAHigherPriorityHasReservedTheLimit() throws IOException {
    GpuStory story = gangAtLimit().at("22m", job("urgent", "research", 2).priority("urgent").runs("10m"))
        .at("23m", job("huge", "research", 8).priority("urgent").gang(2)).step("31m", "delete: job/huge");

    assertThat(play(story, "45m").starts("later")).containsExactly(36);
  }

  @Tag("slow")
  @Test
  void aLaterJobDoesNotKeepTheLimitFromAJobThatWaitsForItsTurn() throws IOException {
    GpuStory story = growing(3).queue("research", 16, 16, "").queue("vision", 24)
        .at("0s", job("long", "research", 8), job("a", "vision", 8).runs("30m"), job("b", "vision", 8).runs("40m"))
        .at("1m", job("ahead", "vision", 8)).at("2m", job("first", "research", 8).priority("polite"))
        .at("3m", job("later", "research", 6).priority("polite").gang(2).on("n0"));

    assertThat(play(story, "45m").starts("first")).containsExactly(40);
  }

  @Tag("slow")
  @Test
  void theTeamGoesOnWhenTheGangGivesUpOnANodeThatNeverStarts() throws IOException {
    GpuStory story = growing(1).queue("research", 24, 24, "").at("0s", job("first", "research", 2).runs("2h"))
        .at("1m", job("gang", "research", 8).gang(3)).at("10m", job("later", "research", 2));
    withNewNode("121m", "122m30s", story.registers("122m", "stuck", ""));

    assertThat(play(story, "160m").starts("later")).singleElement().satisfies(minute -> assertThat(minute).isBetween(126, 129));
  }

  @Tag("slow")
  @Test
  void aLateGangReservesPresentNodesBehindAnOlderOneThatNoNodeHelps() throws IOException {
    GpuStory story = growing(2).queue("research", 24, 24, "").queue("vision", 8)
        .at("0s", job("first", "research", 2).runs("10m"), job("other", "vision", 8).runs("1h"))
        .at("1m", job("huge", "research", 8).gang(3)).at("7m", job("small", "research", 2).runs("20m"));
    story.step("20m", "patch: queue/research, with: {spec: {resources: {gpu: {quota: 16, limit: 16}}}}")
        .at("21m", job("gang", "research", 8).gang(2)).at("30m", job("later", "research", 2));

    assertThat(play(story, "65m").starts("gang")).containsExactly(60, 60);
  }

  @Test
  void otherTeamsUseTheFreeGpusUntilTheGangHasAskedInVain() throws IOException {
    GpuStory story = growing(2).queue("research", 16, 16, "").queue("students", 0)
        .at("0s", job("short", "research", 8).runs("10m"), job("long", "research", 8).runs("20m"))
        .at("1m", job("gang", "research", 8).priority("polite").gang(2)).at("11m", job("guest", "students", 8).runs("20m"))
        .at("24m", job("next", "students", 8), job("later", "research", 8));
    GpuOutcome outcome = play(story, "40m");

    assertThat(outcome.starts("guest")).containsExactly(11);
    assertThat(outcome.starts("gang")).containsExactly(31, 31);
  }

  @Test
  void aSiblingUsesThePartOfTheParentsLimitThatTheGangWillNotNeed() throws IOException {
    String parent = "parentQueue: science";
    GpuStory story = growing(3).queue("science", 32, 32, "").queue("research", 16, 16, parent).queue("students", 0, 16, parent)
        .at("0s", job("first", "research", 8).pods(2)).at("1m", job("gang", "research", 8).gang(2)).at("10m", job("guest", "students", 8));

    assertThat(play(story, "12m").starts("guest")).containsExactly(10);
  }

  @Test
  void theJobGetsWhicheverPartOfTheLimitComesFreeFirst() throws IOException {
    GpuStory story = growing(2).queue("research", 8, 8, "").at("0s", job("a", "research", 2), job("b", "research", 2))
        .at("10s", job("c", "research", 2).runs("10m"), job("d", "research", 2).runs("15m"))
        .at("1m", job("large", "research", 4)).at("2m", job("later", "research", 2));

    assertThat(play(story, "20m").starts("large")).containsExactly(15);
  }

  @Test
  void theTeamGoesOnOnceANotebookHasTakenAPartOfTheLimit() throws IOException {
    GpuOutcome outcome = play(gangAtLimit().at("12m", notebook("book", "research", 1)), "19m");

    assertThat(outcome.starts("later")).singleElement().satisfies(minute -> assertThat(minute).isBetween(14, 15));
  }

  @Test
  void aJobWithADeadlineFillsInOnlyUntilTheGangAsksForNodes() throws IOException {
    GpuStory story = growing(1).queue("research", 16, 16, "")
        .at("0s", job("first", "research", 2).runs("20m").spec("activeDeadlineSeconds: 86400")).at("1m", job("gang", "research", 8).gang(2))
        .at("10m", job("short", "research", 2).runs("5m").spec("activeDeadlineSeconds: 600"))
        .at("21m", job("later", "research", 2).spec("activeDeadlineSeconds: 28800"));
    GpuOutcome outcome = play(withNewNode("21m", "22m", story), "30m");

    assertThat(outcome.starts("short")).containsExactly(10);
    assertThat(outcome.starts("gang")).containsExactly(22, 22);
  }

  @Test
  void aLaterJobDoesNotKeepTheLimitFromAJobWithReservedNodes() throws IOException {
    GpuStory story = growing(2).queue("research", 16, 16, "").queue("vision", 8)
        .at("0s", job("long", "research", 8), job("other", "vision", 8).runs("30m"))
        .at("1m", job("first", "research", 8)).at("7m", job("later", "research", 4));

    assertThat(play(story, "35m").starts("first")).containsExactly(30);
  }

  @Test
  void aHigherPriorityPassesTheReservedLimit() throws IOException {
    assertThat(play(gangAtLimit().at("12m", job("urgent", "research", 2).priority("urgent")), "15m").starts("urgent")).containsExactly(12);
  }

  @Test
  void theLimitIsFreeOnceTheGangIsDeleted() throws IOException {
    assertThat(play(gangAtLimit().step("12m", "delete: job/gang"), "15m").starts("later")).containsExactly(12);
  }
}
