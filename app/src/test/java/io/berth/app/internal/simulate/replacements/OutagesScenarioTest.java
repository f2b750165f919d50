package io.berth.app.internal.simulate.replacements;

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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that are away for a short time, from minute 20 on. The borrower {@code guest} would lose over two GPU-hours by then. */
@ExtendWith(CheckedShortcuts.class)
class OutagesScenarioTest {

  @TempDir private Path folder;

  enum Outage {
    UNREACHABLE("lose: %s", "recover: %s"),
    CORDON("cordon: %s", "uncordon: %s"),
    TAINT("patch: node/%s, with: {spec: {taints: [{key: upgrade, effect: NoSchedule}]}}", "patch: node/%s, with: {spec: {taints: null}}"),
    DEVICE_PLUGIN("patch: node/%s, with: {status: {allocatable: {nvidia.com/gpu: 0}}}",
        "patch: node/%s, with: {status: {allocatable: {nvidia.com/gpu: 8}}}"),
    DRA_DRIVER("delete: resourceslice/%s", "create: " + GpuStory.slice("%1$s", 8)),
    DEVICE_TAINT("""
        create: {apiVersion: resource.k8s.io/v1, kind: DeviceTaintRule, metadata: {name: %1$s},
          spec: {deviceSelector: {pool: %1$s}, taint: {key: upgrade, effect: NoSchedule}}}""", "delete: devicetaintrule/%s");

    private final String begin;
    private final String end;

    Outage(String begin, String end) {
      this.begin = begin;
      this.end = end;
    }

    /** Returns a cluster whose nodes can have this outage. */
    GpuStory nodes(int count) {
      GpuStory story = this == DRA_DRIVER || this == DEVICE_TAINT ? GpuStory.withClaims() : new GpuStory();
      IntStream.range(0, count).forEach(i -> story.node(8, ""));
      return story.queue("research", 8).queue("students", 0);
    }

    GpuStory of(String node, String from, String until, GpuStory story) {
      return story.step(from, begin.formatted(node)).step(until, end.formatted(node));
    }
  }

  private static Work guest() {
    return job("guest", "students", 8).preferring("n0");
  }

  /** The guest runs on n0, and the other nodes are idle. */
  private static GpuStory besideIdleNodes(Outage outage, int idle) {
    return outage.nodes(1 + idle).at("0s", guest());
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "28m", folder);
  }

  @ParameterizedTest
  @EnumSource
  void aJobWaitsForAnIdleNodeThatIsAway(Outage outage) throws IOException {
    GpuOutcome outcome = play(outage.of("n1", "20m", "21m30s", besideIdleNodes(outage, 1)).at("20m5s", job("mine", "research", 8)));

    assertThat(outcome.starts("mine")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  /** Two young jobs borrow n0. Without n1, the fair share of each team that only borrows is four GPUs. */
  private static GpuStory youngBorrowers(Outage outage) {
    return outage.nodes(2).queue("visitors", 0).at("17m", job("young", "students", 4).pods(2).on("n0"));
  }

  @ParameterizedTest
  @EnumSource
  void aShareThatShrinksInAnOutageCostsNoYoungJob(Outage outage) throws IOException {
    GpuOutcome outcome = play(outage.of("n1", "20m", "21m30s", youngBorrowers(outage)).at("20m5s", job("mine", "visitors", 4)));

    assertThat(outcome.starts("mine")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "young")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"visitors, true, 22", "visitors, false, 20", "research, true, 20"})
  void onlyABorrowerThatFitsTheNodeWaitsBeforeACheapEviction(String queue, boolean fitsN1, int minute) throws IOException {
    Work mine = job("mine", queue, 4);
    GpuOutcome outcome = play(youngBorrowers(Outage.CORDON).step("20m", "cordon: n1").at("20m5s", fitsN1 ? mine : mine.on("n0")));

    assertThat(outcome.minutes("preempted", "young")).containsExactly(minute);
  }

  @Test
  void aBorrowerDoesNotWaitToSpareAPlaceholder() throws IOException {
    GpuStory story = Outage.CORDON.nodes(2)
        .add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: spare}, value: -10}")
        .add("{apiVersion: v1, kind: Pod, metadata: {name: spare}, spec: {schedulerName: berth, priorityClassName: spare,"
            + " nodeSelector: {kubernetes.io/hostname: n0}, containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]}}");

    assertThat(play(story.step("20m", "cordon: n1").at("20m5s", job("mine", "students", 4))).starts("mine")).containsExactly(20);
  }

  @Test
  void itIsToldOfTheNodeAndOfTheEndOfItsWait() throws IOException {
    GpuStory story = besideIdleNodes(Outage.CORDON, 1).step("20m", "cordon: n1").at("20m5s", job("mine", "research", 8));

    assertThat(GpuOutcome.of(story, "21m", folder).message("mine")).containsPattern("The job waits for node n1.*T00:22:00Z");
    assertThat(play(story).minutes("preempted", "guest")).containsExactly(22);
  }

  @ParameterizedTest
  @CsvSource({"students, 15m, 21, other", "students, 0s, 20, guest", "vision, 15m, 20, guest"})
  void aJobWaitsForANodeThatIsAwayOnlyIfThatHasCheaperVictims(String queue, String start, int minute, String victim) throws IOException {
    GpuStory story = besideIdleNodes(Outage.TAINT, 1).queue("vision", 8).at(start, job("other", queue, 8).on("n1"));
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "research", 8)));

    assertThat(outcome.minutes("preempted", victim)).containsExactly(minute);
  }

  @ParameterizedTest
  @CsvSource({"15m, other, 21", "0s, oldest, 20"})
  void aGangWaitsOnlyIfOneMemberWouldHaveCheaperVictims(String start, String victim, int minute) throws IOException {
    GpuStory story = Outage.TAINT.nodes(3).queue("vision", 16).at("0s", job("oldest", "students", 8).on("n0"))
        .at("1m", job("old", "students", 8).on("n2")).at(start, job("other", "students", 8).on("n1"));
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "vision", 8).gang(2)));

    assertThat(outcome.minutes("preempted", "old")).containsExactly(minute);
    assertThat(outcome.minutes("preempted", victim)).containsExactly(minute);
  }

  @Test
  void aGangDoesNotWaitForALowerPriorityThatLosesMore() throws IOException {
    GpuStory story = Outage.TAINT.nodes(3).queue("vision", 16).at("0s", job("other", "students", 8).priority("best-effort").on("n1"))
        .at("5m", job("old", "students", 8).on("n0"), job("old2", "students", 8).on("n2"));
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "vision", 8).gang(2)));

    assertThat(outcome.minutes("preempted", "old")).containsExactly(20);
  }

  @Test
  void aGangWaitsToSpareTheVictimThatLosesMostAlthoughItsPriorityIsLower() throws IOException {
    GpuStory story = Outage.TAINT.nodes(3).queue("vision", 16).at("0s", job("old", "students", 8).priority("best-effort").on("n2"))
        .at("15m", job("young", "students", 8).on("n0"), job("other", "students", 8).on("n1"));
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "vision", 8).gang(2)));

    assertThat(outcome.minutes("preempted", "other")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "old")).isEmpty();
  }

  @Test
  void aJobAtItsLimitWaitsForANodeThatSparesTheVictimOfAnotherQueue() throws IOException {
    GpuStory story = Outage.TAINT.nodes(2).queue("vision", 8, 8, "").at("0s", job("minor", "vision", 4).priority("best-effort").on("n1"))
        .at("0s", guest());
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "vision", 8)));

    assertThat(outcome.minutes("preempted", "minor")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  @Test
  void aLowerPriorityOnThatNodeIsCheaperAlthoughItLosesMore() throws IOException {
    GpuStory story = Outage.TAINT.nodes(2).at("0s", job("other", "students", 8).priority("best-effort").on("n1")).at("5m", guest());
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "research", 8)));

    assertThat(outcome.minutes("preempted", "other")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"15m, 21m, young, 21", "15m, 25m, old, 22", "0s, 21m, old, 20"})
  void aJobAtItsLimitWaitsOnlyForCheaperVictims(String start, String back, String victim, int minute) throws IOException {
    GpuStory story = Outage.TAINT.nodes(2).queue("vision", 16, 16, "").at("0s", job("old", "vision", 8).on("n0"))
        .at(start, job("young", "vision", 8).on("n1")).at("20m5s", job("mine", "vision", 8).priority("urgent"));

    assertThat(play(Outage.TAINT.of("n1", "20m", back, story)).minutes("preempted", victim)).containsExactly(minute);
  }

  @Test
  void equalJobsAtALimitSpendTheirTwoMinutesSideBySide() throws IOException {
    GpuStory story = Outage.TAINT.nodes(3).queue("vision", 24, 24, "").at("0s", job("old", "vision", 8).pods(2).preferring("n0", "n2"))
        .at("15m", job("young", "vision", 8).on("n1")).step("21m30s", "cordon: n1")
        .at("20m5s", job("mine", "vision", 8).pods(2).priority("urgent"));

    assertThat(play(Outage.TAINT.of("n1", "20m", "27m", story)).minutes("preempted", "old")).containsExactly(22, 22);
  }

  @Test
  void aJobAtALimitDoesNotJoinTheLongerWaitOfAnEqualJob() throws IOException {
    GpuStory story = Outage.TAINT.nodes(3).queue("vision", 24, 24, "").at("0s", job("old", "vision", 8).pods(2).preferring("n0", "n2"))
        .at("15m", job("young", "vision", 8).on("n1")).step("21m30s", "cordon: n1")
        .at("20m5s", job("first", "vision", 8).priority("urgent")).at("21m40s", job("second", "vision", 8).priority("urgent"));

    assertThat(play(Outage.TAINT.of("n1", "20m", "27m", story)).minutes("preempted", "old")).containsExactly(22, 23);
  }

  @Test
  void theTimeInWhichVictimsStopDoesNotUseUpTheTwoMinutes() throws IOException {
    GpuStory story = besideIdleNodes(Outage.CORDON, 1).at("18m30s", job("young", "students", 8).spec("terminationGracePeriodSeconds: 90"))
        .at("20m", job("mine", "research", 8));
    GpuOutcome outcome = play(Outage.CORDON.of("n1", "21m50s", "22m30s", story));

    assertThat(outcome.minutes("preempted", "young")).containsExactly(20);
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"22m15s, 22, 0", "23m30s, 23, 0", "27m, 24, 1"})
  void aWinnerThatHasWaitedForCheaperVictimsStillKeepsItsNode(String back, int start, int evictions) throws IOException {
    GpuStory story = besideIdleNodes(Outage.DRA_DRIVER, 1).at("19m58s", job("young", "students", 8)).at("20m", job("mine", "research", 8));
    GpuOutcome outcome = play(Outage.DRA_DRIVER.of("n1", "22m5s", back, story));

    assertThat(outcome.minutes("preempted", "young")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "guest")).hasSize(evictions);
    assertThat(outcome.starts("mine")).containsExactly(start);
  }

  /** The job {@code mine} waits until second 1320 for the minimum run time of {@code young} on n1. */
  private static GpuStory awaitingCheaperVictim(Outage outage) {
    return besideIdleNodes(outage, 1).at("20m", job("young", "students", 8)).at("20m5s", job("mine", "research", 8));
  }

  @ParameterizedTest
  @CsvSource({"CORDON, 1310, 1340", "CORDON, 1315, 1330", "DRA_DRIVER, 1315, 1330", "UNREACHABLE, 1310, 1420"})
  void anOutageAtTheEndOfAWaitForCheaperVictimsCostsNoLongJob(Outage outage, int from, int back) throws IOException {
    GpuOutcome outcome = play(outage.of("n1", from + "s", back + "s", awaitingCheaperVictim(outage)));

    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
    assertThat(outcome.seconds("bound", "mine")).singleElement().satisfies(start -> assertThat(start).isBetween(back, back + 35));
  }

  @Test
  void aLateOutageThatLastsDelaysTheJobByTwoMinutes() throws IOException {
    GpuOutcome outcome = play(awaitingCheaperVictim(Outage.CORDON).step("1310s", "cordon: n1").taint("1400s", "n1", "upgrade"));

    assertThat(outcome.seconds("preempted", "guest")).singleElement().satisfies(second -> assertThat(second).isBetween(1429, 1432));
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 16})
  void aPreemptorOutlastsALateOutageToo(int limit) throws IOException {
    GpuStory story = Outage.CORDON.nodes(2).queue("vision", 16, limit, "").at("0s", job("old", "vision", 8).on("n0"))
        .at("20m", job("young", "vision", 8)).at("20m5s", job("mine", "vision", 8).priority("urgent"));
    GpuOutcome outcome = play(Outage.CORDON.of("n1", "1310s", "1340s", story));

    assertThat(outcome.minutes("preempted", "old")).isEmpty();
    assertThat(outcome.starts("mine")).containsExactly(22);
  }

  /** The urgent job stays within its share only without both minor jobs, and the one on n1 would start again at once. */
  @ParameterizedTest
  @CsvSource({"21m, 0", "25m, 1"})
  void aReclaimWaitsToSeeWhetherAVictimOfItsOwnQueueWouldStartAgain(String back, int evictions) throws IOException {
    GpuStory story = Outage.TAINT.nodes(1).node(4, "").at("0s", job("guest", "students", 4).on("n0"))
        .at("0s", job("minor", "research", 4).preferring("n0"), job("other", "research", 4).preferring("n1"))
        .at("20m5s", job("mine", "research", 8).priority("urgent"));
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", back, story));

    assertThat(outcome.minutes("preempted", "guest")).hasSize(evictions).allMatch(minute -> minute == 22);
    assertThat(outcome.minutes("preempted", "minor")).hasSize(evictions);
    assertThat(outcome.minutes("preempted", "other")).hasSize(evictions);
    assertThat(outcome.starts("mine")).hasSize(evictions);
  }

  @Test
  void aTurnLeavesANodeThatIsAwayForOneThatIsFree() throws IOException {
    GpuStory story = Outage.TAINT.nodes(2).queue("vision", 8).queue("favoured", 0, -1, "priority: 200")
        .at("0s", job("first", "research", 8).on("n0"), job("brief", "vision", 8).on("n1").runs("20m30s"))
        .at("1m", job("next", "research", 8)).at("20m10s", job("small", "favoured", 1));
    GpuOutcome outcome = play(Outage.TAINT.of("n0", "20m", "21m", story));

    assertThat(outcome.starts("next")).containsExactly(20);
    assertThat(outcome.starts("small")).isEmpty();
  }

  @Test
  void manySmallJobsThatTogetherLoseMoreAreNoCheaperVictims() throws IOException {
    GpuStory story = Outage.TAINT.nodes(2).at("0s", job("other", "students", 1).pods(8).on("n1")).at("5m", guest());
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "research", 8)));

    assertThat(outcome.minutes("preempted", "guest")).containsExactly(20);
  }

  @Test
  void aPreemptorWaitsToo() throws IOException {
    GpuStory story = Outage.TAINT.nodes(2).at("0s", job("minor", "research", 8).priority("best-effort").on("n0"));
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "research", 8)));

    assertThat(outcome.starts("mine")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "minor")).isEmpty();
  }

  @Tag("slow")
  @Test
  void anOldJobWaitsForTheNodeOnWhichItsPredecessorHasJustEnded() throws IOException {
    GpuStory story = besideIdleNodes(Outage.TAINT, 1).at("0s", job("first", "research", 8).on("n1").runs("20m10s"))
        .at("1m", job("next", "research", 8));
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story));

    assertThat(outcome.starts("next")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"2, 0", "3, 1"})
  void asManyJobsWaitAsTheNodeHasRoomFor(int jobs, int evictions) throws IOException {
    GpuStory story = besideIdleNodes(Outage.TAINT, 1).queue("vision", 12);
    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story).at("20m5s", job("mine", "vision", 4).pods(jobs)));

    assertThat(outcome.minutes("preempted", "guest")).hasSize(evictions).allMatch(minute -> minute == 20);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"delete: node/n1", "patch: node/n1, with: {spec: {taints: [{key: karpenter.sh/disrupted, effect: NoSchedule}]}}"})
  void aNodeThatIsRemovedIsGivenUpAtOnce(String removal) throws IOException {
    GpuOutcome outcome =
        play(besideIdleNodes(Outage.CORDON, 1).step("20m", "cordon: n1").at("20m5s", job("mine", "research", 8)).step("20m30s", removal));

    assertThat(outcome.minutes("preempted", "guest")).containsExactly(20);
  }

  @Tag("slow")
  @Test
  void aJobWaitsForTwoMinutesInAllWhileANodeGetsWorseStepByStep() throws IOException {
    GpuStory story = besideIdleNodes(Outage.CORDON, 1).step("20m", "cordon: n1").at("20m5s", job("mine", "research", 8));
    IntStream.rangeClosed(21, 26).forEach(minute -> story.taint(minute + "m", "n1", "step-" + minute));

    assertThat(play(story).minutes("preempted", "guest")).containsExactly(22);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNREACHABLE", "CORDON"})
  void aNewServerWaitsToo(Outage outage) throws IOException {
    GpuStory story = outage.of("n1", "20m", "21m", besideIdleNodes(outage, 1)).at("20m5s", deployment("web", "research", 8));

    assertThat(play(story).starts("web")).containsExactly(21);
  }

  @Tag("slow")
  @Test
  void aReplicaThatATaintEvictsDoesNotWaitForItsNode() throws IOException {
    GpuStory story = besideIdleNodes(Outage.TAINT, 1).at("1m", deployment("web", "research", 8).priority("inference"))
        .step("20m", "patch: node/n1, with: {spec: {taints: [{key: fault, effect: NoExecute}]}}");

    assertThat(play(story).minutes("preempted", "guest")).containsExactly(20);
  }

  @Tag("slow")
  @Test
  void aNewSchedulerWaitsForAnUnreachableNode() throws IOException {
    GpuStory story = Outage.UNREACHABLE.of("n1", "20m", "21m30s", besideIdleNodes(Outage.UNREACHABLE, 1))
        .at("20m30s", job("mine", "research", 8));

    assertThat(GpuOutcome.withRestart(Duration.ofSeconds(1210), story, "25m", folder).minutes("preempted", "guest")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"21m", "24m"})
  void aTeamKeepsUsingItsQuotaOnAnUnreachableNode(String recovery) throws IOException {
    GpuStory story = besideIdleNodes(Outage.UNREACHABLE, 1).at("0s", job("first", "research", 8).on("n1"))
        .at("1m", job("next", "research", 8));

    assertThat(play(Outage.UNREACHABLE.of("n1", "20m", recovery, story)).minutes("preempted", "guest")).isEmpty();
  }

  @Tag("slow")
  @Test
  void aBorrowingGangKeepsItsPriceWhileItsNodeIsAway() throws IOException {
    GpuStory story = Outage.UNREACHABLE.nodes(3).at("0s", job("gang", "students", 8).gang(2).preferring("n0", "n1"))
        .at("15m", job("young", "students", 8));
    GpuOutcome outcome = play(Outage.UNREACHABLE.of("n0", "20m", "21m", story).at("20m10s", job("mine", "research", 8)));

    assertThat(outcome.minutes("preempted", "young")).containsExactly(20);
    assertThat(outcome.minutes("preempted", "gang")).isEmpty();
  }

  /** Three replicas share the victim {@code young}, which takes a minute to stop on n1. */
  private static GpuStory withSharedVictim(Outage outage) {
    return besideIdleNodes(outage, 1).template("gpu-2", "deviceClassName: gpu, count: 2")
        .at("10m", job("young", "students", 8).spec("terminationGracePeriodSeconds: 60"))
        .at("20m", deployment("llm", "research", 2).pods(3).priority("inference"));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"DEVICE_PLUGIN", "DRA_DRIVER", "CORDON"})
  void requestsThatShareAVictimAllKeepTheirNode(Outage outage) throws IOException {
    GpuOutcome outcome = play(outage.of("n1", "20m10s", "20m20s", withSharedVictim(outage)));

    assertThat(outcome.nodes("llm")).containsExactly("n1", "n1", "n1");
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  @Tag("slow")
  @Test
  void aRequestGivesUpANodeThatIsMarkedForRemoval() throws IOException {
    GpuOutcome outcome = play(withSharedVictim(Outage.TAINT).taint("20m10s", "n1", "karpenter.sh/disrupted"));

    assertThat(outcome.minutes("preempted", "guest")).containsExactly(20);
  }

  @Tag("slow")
  @Test
  void nodesThatAreAwayInTurnKeepARequestWaitingForTwoMinutesInAll() throws IOException {
    GpuStory story = Outage.CORDON.nodes(2).queue("vision", 16).at("0s", guest().pods(2)).at("20m", job("gang", "vision", 8).gang(2));
    for (int from = 1210; from < 1600; from += 40) {
      Outage.CORDON.of("n" + from / 40 % 2, from + "s", from + 50 + "s", story);
    }

    assertThat(play(story).minutes("roomAbandoned", "gang")).containsExactly(22);
  }

  @Tag("slow")
  @Test
  void aGangThatAFaultyGpuHasBrokenIsTheCheapestVictim() throws IOException {
    GpuOutcome outcome = play(Outage.DEVICE_TAINT.nodes(3).at("0s", job("gang", "students", 8).gang(2).preferring("n0", "n1"))
        .at("1m", job("healthy", "students", 8)).step("20m", """
            create: {apiVersion: resource.k8s.io/v1, kind: DeviceTaintRule, metadata: {name: fault},
              spec: {deviceSelector: {pool: n0, device: gpu-3}, taint: {key: fault, effect: NoExecute}}}""")
        .at("23m", job("mine", "research", 8)));

    assertThat(outcome.nodes("mine")).containsExactly("n1");
    assertThat(outcome.minutes("preempted", "healthy")).isEmpty();
  }

  @Tag("slow")
  @Test
  void theWaitBeforeARequestAndTheWaitWithinItShareTwoMinutes() throws IOException {
    GpuStory story = besideIdleNodes(Outage.CORDON, 1).step("20m", "cordon: n1").at("20m30s", job("mine", "research", 8))
        .step("22m10s", "cordon: n0");

    assertThat(play(story).minutes("roomAbandoned", "mine")).containsExactly(22);
  }

  @Tag("slow")
  @Test
  void aCordonDoesNotReviveAGangWhoseNodeHasLongBeenUnreachable() throws IOException {
    GpuOutcome outcome = play(Outage.UNREACHABLE.nodes(3).at("0s", job("gang", "students", 8).gang(2).preferring("n0", "n1"))
        .at("1m", job("healthy", "students", 8)).step("20m", "lose: n0").step("23m", "cordon: n0")
        .at("23m10s", job("mine", "research", 8)));

    assertThat(outcome.nodes("mine")).containsExactly("n1");
    assertThat(outcome.minutes("preempted", "healthy")).isEmpty();
  }

  @Tag("slow")
  @Test
  void anUrgentJobGetsTheWholeQuotaOfALowerGangThatHasAnUnreachableNode() throws IOException {
    GpuOutcome outcome = play(Outage.UNREACHABLE.nodes(3).queue("vision", 16)
        .at("0s", job("minor", "vision", 8).gang(2).priority("best-effort").preferring("n1", "n2")).at("1m", guest())
        .step("20m", "lose: n1").at("23m", job("urgent", "vision", 8).gang(2).priority("urgent")));

    assertThat(outcome.starts("urgent")).containsExactly(23, 23);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"", "kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack"})
  void aGangWaitsForANodeThatItNeedsBesideAnOpenOne(String topology) throws IOException {
    Work gang = job("gang", "research", 4).gang(2);
    GpuStory story = new GpuStory().node(8, "rack: a").node(4, "rack: b").node(4, "rack: b").queue("research", 8).queue("students", 0)
        .at("0s", guest()).at("20m5s", topology.isEmpty() ? gang : gang.annotated(topology));

    GpuOutcome outcome = play(Outage.TAINT.of("n1", "20m", "21m", story));

    assertThat(outcome.starts("gang")).containsExactly(21, 21);
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  @Tag("slow")
  @Test
  void allRequestsOutlastAnOutageOfAllNodes() throws IOException {
    GpuStory story = withSharedVictim(Outage.UNREACHABLE);
    Outage.UNREACHABLE.of("n0", "20m10s", "21m20s", Outage.UNREACHABLE.of("n1", "20m10s", "21m30s", story));

    GpuOutcome outcome = play(story);

    assertThat(outcome.minutes("roomAbandoned", "llm")).isEmpty();
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }
}
