package io.berth.app.internal.simulate.replacements;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.notebook;
import static io.berth.app.internal.simulate.GpuStory.statefulSet;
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
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Services beside training. The service {@code llm} has two replicas of four GPUs, which take a minute to stop, and changes at minute 20. */
@ExtendWith(CheckedShortcuts.class)
class GpuServicesScenarioTest {
  private static final String NEW_VERSION = "subdomain: v2";

  @TempDir private Path folder;

  enum Style { STATEFUL, RECREATE, GANG, NO_SURGE, SURGE }

  private static Work service(String name, Style style, int graceSeconds) {
    Work work = switch (style) {
      case STATEFUL -> statefulSet(name, "serving", 4);
      case RECREATE -> deployment(name, "serving", 4).strategy("type: Recreate");
      case GANG -> deployment(name, "serving", 4).strategy("type: Recreate").gang(2);
      case NO_SURGE -> deployment(name, "serving", 4).strategy("rollingUpdate: {maxSurge: 0, maxUnavailable: 1}");
      case SURGE -> deployment(name, "serving", 4);
    };
    return work.pods(2).priority("inference").spec("terminationGracePeriodSeconds: " + graceSeconds);
  }

  private static Work llm(Style style) {
    return service("llm", style, 60);
  }

  private static GpuStory oneNode(boolean claims, int quota, int limit) {
    return (claims ? GpuStory.nodeWithClaims() : GpuStory.nodes(1)).queue("serving", quota, limit, "").queue("students", 0);
  }

  private static GpuStory besideWaitingGuest(boolean claims, Work service) {
    return oneNode(claims, 8, -1).at("0s", service).at("1m", job("guest", "students", 4));
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "28m", folder);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"STATEFUL, false, 22", "STATEFUL, true, 22", "RECREATE, false, 21", "RECREATE, true, 21", "GANG, false, 21", "GANG, true, 21",
    "NO_SURGE, false, 22", "NO_SURGE, true, 22"})
  void noBorrowerGetsTheRoomOfAReplica(Style style, boolean claims, int end) throws IOException {
    GpuOutcome outcome = play(besideWaitingGuest(claims, llm(style)).at("2m", job("hot", "", 4).priority("inference"))
        .apply("20m", llm(style).spec(NEW_VERSION)));

    assertThat(outcome.starts("llm")).containsExactly(0, 0, 21, end);
    assertThat(outcome.starts("guest")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"STATEFUL, false, -1", "RECREATE, true, -1", "GANG, true, 8", "NO_SURGE, false, 8"})
  void noNotebookGetsTheQuotaOfAReplica(Style style, boolean claims, int limit) throws IOException {
    GpuOutcome outcome = play(oneNode(claims, 8, limit).node(8, "").at("0s", llm(style)).at("1m", notebook("book", "serving", 4))
        .apply("20m", llm(style).spec(NEW_VERSION)));

    assertThat(outcome.starts("llm")).hasSize(4);
    assertThat(outcome.starts("book")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theReplicasOfANewServiceReclaimInOneRound(boolean claims) throws IOException {
    GpuStory story = oneNode(claims, 8, -1).at("0s", deployment("guest", "students", 4).pods(2)).at("20m", llm(Style.RECREATE));

    assertThat(play(story).seconds("roomRequested", "llm")).containsExactly(1200, 1200);
  }

  @Test
  void theTeamsTrainingDoesNotReclaimWithTheQuotaOfAReplica() throws IOException {
    GpuOutcome outcome = play(oneNode(false, 8, -1).node(8, "").at("0s", llm(Style.RECREATE)).at("1m", job("long", "students", 8))
        .at("19m", job("own", "serving", 4)).apply("20m", llm(Style.RECREATE).spec(NEW_VERSION)));

    assertThat(outcome.starts("llm")).containsExactly(0, 0, 21, 21);
    assertThat(outcome.minutes("preempted", "long")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServiceThatStopsSlowlyDoesNotTakeTheRoomOfAnother(boolean claims) throws IOException {
    GpuOutcome outcome = play(besideWaitingGuest(claims, llm(Style.STATEFUL).pods(1)).at("0s", service("slow", Style.NO_SURGE, 900).pods(1))
        .apply("14m", service("slow", Style.NO_SURGE, 900).pods(1).spec(NEW_VERSION))
        .apply("20m", llm(Style.STATEFUL).pods(1).spec(NEW_VERSION)));

    assertThat(outcome.starts("llm")).containsExactly(0, 21);
    assertThat(outcome.message("slow")).contains("The pod replaces a replica").contains("No node is requested");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      STATEFUL | scale: statefulset/llm, replicas: 1
      STATEFUL | delete: statefulset/llm
      RECREATE | scale: deployment/llm, replicas: 1
      RECREATE | scale: deployment/llm, replicas: 0
      NO_SURGE | delete: deployment/llm
      """)
  void aReplicaThatIsNotWantedFreesItsRoom(Style style, String step) throws IOException {
    assertThat(play(besideWaitingGuest(false, llm(style)).step("20m", step)).starts("guest")).containsExactly(21);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"STATEFUL", "GANG", "NO_SURGE"})
  void aReplacementThatCannotUseTheRoomFreesIt(Style style) throws IOException {
    assertThat(play(besideWaitingGuest(false, llm(style)).apply("20m", llm(style).on("elsewhere"))).starts("guest")).containsExactly(21);
  }

  @Test
  void theReplacementOfADrainedReplicaReclaimsWithoutWaitingForIt() throws IOException {
    GpuOutcome outcome = play(oneNode(false, 8, -1).node(8, "").at("0s", job("guest", "students", 8).on("n1"))
        .at("10s", service("llm", Style.SURGE, 600)).step("20m", "drain: n0"));

    assertThat(outcome.starts("llm")).containsExactly(0, 0, 20, 20);
  }

  @Test
  void aReplicaAboveItsQuotaKeepsNothing() throws IOException {
    GpuOutcome outcome = play(oneNode(false, 0, -1).queue("research", 8).at("0s", llm(Style.RECREATE).priority("train"))
        .at("1m", job("owner", "research", 4).priority("polite")).apply("20m", llm(Style.RECREATE).priority("train").spec(NEW_VERSION)));

    assertThat(outcome.starts("owner")).containsExactly(21);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, -1, 2m, 20", "true, -1, 2m, 20", "false, 8, 2m, 25", "false, -1, 0s, 25"})
  void onlyReplacementsPassTheQuotaOfTerminatingPodsAndNonePassesALimit(boolean claims, int limit, String hold, int start)
      throws IOException {
    GpuOutcome outcome = play(oneNode(claims, 8, limit).node(16, "", "unschedulable: true").withArg("Backfill", "replicaHold: " + hold)
        .at("0s", service("llm", Style.SURGE, 300).pods(1), service("web", Style.SURGE, 300).pods(1)).step("1m", "uncordon: n1")
        .at("2m", notebook("book", "serving", 1)).step("20m", "drain: n0").step("21m", "scale: deployment/llm, replicas: 2"));

    assertThat(outcome.starts("llm")).containsExactly(0, start);
    assertThat(outcome.starts("web")).containsExactly(0, start);
    assertThat(outcome.starts("book")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, 1", "true, 1", "false, 2", "true, 2"})
  void aBorrowersReservationYieldsToAJobWithinItsQuota(boolean claims, int members) throws IOException {
    GpuOutcome outcome = play(oneNode(claims, 8, -1).node(8, "").queue("research", 0).at("0s", llm(Style.SURGE).on("n0"))
        .withArg("Backfill", "replicaHold: 0s").at("0s", job("long", "research", 8).on("n1"))
        .at("18m", job("guest", "students", 4))
        .step("20m", "scale: deployment/llm, replicas: " + (2 - members)).at("1210s", job("owner", "serving", 4).gang(members)));

    assertThat(outcome.minutes("roomAbandoned", "guest")).containsExactly(20);
    assertThat(outcome.starts("owner")).containsOnly(21);
    assertThat(outcome.minutes("preempted", "long")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPreemptorThatOnlySharesAVictimYieldsItsNominationToo(boolean claims) throws IOException {
    GpuOutcome outcome = play(oneNode(claims, 8, -1).at("0s", job("old", "students", 8).priority("best-effort"))
        .at("20m", job("guest", "students", 4).pods(2)).at("1210s", job("owner", "serving", 4)));

    assertThat(outcome.minutes("roomAbandoned", "guest")).containsExactly(20);
    assertThat(outcome.starts("owner")).containsExactly(20);
    assertThat(outcome.starts("guest")).containsExactly(20);
  }

  /** The guest is reclaimed at minute 10, and runs again from minute 18 on, protected for eight minutes. */
  private static GpuStory besideProtectedGuest(Work owner) {
    return oneNode(false, 8, -1).at("0s", job("guest", "students", 8).on("n0"))
        .at("10m", job("first", "serving", 8).on("n0").runs("455s")).at("19m", owner);
  }

  @Tag("slow")
  @Test
  void onlyANonPreemptibleServerEvictsAProtectedBorrowerAfterItsMinimumRunTime() throws IOException {
    assertThat(play(besideProtectedGuest(llm(Style.SURGE))).starts("llm")).containsOnly(20);
    assertThat(play(besideProtectedGuest(llm(Style.SURGE)).withArg("FairShare", "serversOverrideProtection: false")).starts("llm"))
        .containsOnly(26);
    for (Work other : List.of(llm(Style.SURGE).priority("train"), notebook("llm", "serving", 4),
        job("llm", "serving", 4).priority("build"))) {
      assertThat(play(besideProtectedGuest(other)).starts("llm")).containsOnly(26);
    }
  }

  @Test
  void aServerPrefersABorrowerWithoutProtection() throws IOException {
    GpuOutcome outcome = play(besideProtectedGuest(job("cpu", "serving", 0)).node(8, "").at("12m", job("other", "students", 8).on("n1"))
        .at("21m", llm(Style.SURGE)));

    assertThat(outcome.minutes("preempted", "other")).containsExactly(21);
    assertThat(outcome.minutes("preempted", "guest")).containsExactly(10);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"8, -1", "16, 8", "16, -1"})
  void aRolloutWithoutRoomForItsSurgePodIsToldTheRemedy(int quota, int limit) throws IOException {
    GpuStory rollout = oneNode(false, quota, limit).at("0s", llm(Style.SURGE)).apply("20m", llm(Style.SURGE).spec(NEW_VERSION));
    GpuStory scaleUp = oneNode(false, quota, limit).at("0s", llm(Style.SURGE)).apply("20m", llm(Style.SURGE).pods(3));

    String message = play(rollout).message("llm");
    assertThat(message).containsOnlyOnce("the rollout cannot go on").contains("maxSurge: 0");
    assertThat(message.contains("extra pod of a rolling update")).isEqualTo(message.contains("held back by QueueCapacity"));
    assertThat(play(scaleUp).message("llm")).doesNotContain("rollout");
    assertThat(play(rollout.apply("22m", llm(Style.NO_SURGE).spec(NEW_VERSION))).starts("llm")).containsExactly(0, 0, 23, 24);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"32, 60, 0", "33, 60, 1", "32, 3600, 1"})
  void aResizeWaitsForATerminatingPodThatSoonFreesEnough(int cpus, int graceSeconds, int evictions) throws IOException {
    GpuOutcome outcome =
        play(oneNode(false, 8, -1).at("0s", service("llm", Style.STATEFUL, graceSeconds).cpus(16), job("long", "serving", 0).cpus(32))
            .step("20m", "scale: statefulset/llm, replicas: 1").step("1205s", "resize: pod/llm-0, requests: {cpu: " + cpus + "}"));

    assertThat(outcome.minutes("preempted", "long")).hasSize(evictions);
    assertThat(outcome.minutes("resized", "llm")).containsExactly(evictions == 0 ? 21 : 20);
  }

  @Test
  void aResizeAcceptsAGracePeriodOfFifteenMinutes() throws IOException {
    GpuOutcome outcome =
        play(oneNode(false, 8, -1).at("0s", service("llm", Style.STATEFUL, 900).cpus(16), job("long", "serving", 0).cpus(32))
            .step("10m", "scale: statefulset/llm, replicas: 1").step("605s", "resize: pod/llm-0, requests: {cpu: 32}"));

    assertThat(outcome.minutes("resized", "llm")).containsExactly(25);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void growthLeavesAPreemptorItsPartOfTheLimitOnlyWithTheArgument(boolean counts) throws IOException {
    GpuOutcome outcome = play(oneNode(false, 0, -1).withArg("QueueCapacity", "resizesCountNominatedPods: " + counts).add("""
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {
          cpu: {quota: -1, limit: 2000}, memory: {quota: -1, limit: -1}, gpu: {quota: 8, limit: -1}}}}""")
        .at("0s", statefulSet("web", "team", 0), job("guest", "students", 8)).at("20m", job("owner", "team", 8))
        .step("1210s", "resize: pod/web-0, requests: {cpu: 2}"));

    assertThat(outcome.starts("owner")).hasSize(counts ? 1 : 0);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"false, students, train", "true, students, train", "false, serving, inference", "true, serving, inference"})
  void aJobThatAwaitsAnotherPodOfTheNodeDoesNotTakeTheRoomOfAReplica(boolean claims, String queue, String priority) throws IOException {
    GpuOutcome outcome = play(oneNode(claims, 12, -1).at("0s", llm(Style.STATEFUL).pods(1), service("slow", Style.SURGE, 360).pods(1))
        .step("18m", "delete: deployment/slow").at("19m", job("next", queue, 4).priority(priority))
        .apply("20m", llm(Style.STATEFUL).pods(1).spec(NEW_VERSION)));

    assertThat(outcome.starts("llm")).containsExactly(0, 21);
    assertThat(outcome.starts("next")).containsExactly(24);
  }

  @Test
  void aReplacementLeavesTheDevicesAloneThatAreHeldForAJobOnItsNode() throws IOException {
    GpuStory story = GpuStory.withClaims().node(12, "").queue("serving", 8).queue("research", 8).queue("students", 0)
        .at("0s", job("brief", "research", 4).runs("5m")).at("1m", llm(Style.NO_SURGE).pods(1), service("slow", Style.SURGE, 360).pods(1))
        .step("18m", "delete: deployment/slow").at("19m", job("next", "research", 8)).at("19m30s", job("guest", "students", 4))
        .apply("20m", llm(Style.NO_SURGE).pods(1).spec(NEW_VERSION));

    GpuOutcome outcome = play(story);

    assertThat(outcome.starts("llm")).containsExactly(1, 21);
    assertThat(outcome.starts("next")).containsExactly(24);
    assertThat(outcome.starts("guest")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"STATEFUL, false", "SURGE, true"})
  void aDrainedReplicaKeepsItsQuotaUntilTheTimeLimit(Style style, boolean claims) throws IOException {
    GpuStory story = oneNode(claims, 4, -1).node(1, "").at("0s", llm(style).pods(1)).at("1m", notebook("book", "serving", 1))
        .step("20m", "drain: n0");

    assertThat(play(story).starts("book")).containsExactly(23);
    assertThat(GpuOutcome.settled(story, folder).starts("book")).containsExactly(23);
    assertThat(play(story.step("22m", "uncordon: n0")).starts("llm")).containsExactly(0, 22);
  }

  @Test
  void aHoldThatOutlastsARunWithoutAnEndIsAGuess() throws IOException {
    GpuStory story = oneNode(false, 4, -1).node(1, "").at("0s", llm(Style.STATEFUL).pods(1)).at("1m", notebook("book", "serving", 1))
        .step("20m", "drain: n0");

    assertThat(story.simulate(folder)).doesNotContain("may start later");
    assertThat(story.withArg("Backfill", "replicaHold: 1h").simulate(folder)).contains("- pending pods may start later");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1, n1, serving, true", "16, n1, serving, false", "1, n9, serving, false", "1, n2, other, false"})
  void aLongHoldIsAGuessOnlyIfItsEndStartsAPod(int gpus, String node, String queue, boolean isGuess) throws IOException {
    GpuStory story = oneNode(false, 4, -1).node(1, "").node(1, "").queue("other", 2).withArg("Backfill", "replicaHold: 1h")
        .at("0s", llm(Style.STATEFUL).pods(1), notebook("first", "other", 1).on("n2")).at("1m", notebook("book", queue, gpus).on(node))
        .step("20m", "drain: n0");

    assertThat(story.simulate(folder).contains("pending pods may start later")).isEqualTo(isGuess);
  }

  private static Work ofSize(int gpus, int pods, int graceSeconds) {
    return deployment("llm", "serving", gpus).pods(pods).priority("inference").spec("terminationGracePeriodSeconds: " + graceSeconds);
  }

  @Test
  void twoLargerReplacementsDoNotWaitForTheSameRoom() throws IOException {
    String allAtOnce = "rollingUpdate: {maxSurge: 0, maxUnavailable: 2}";
    GpuOutcome outcome = play(oneNode(false, 16, -1).node(8, "").at("0s", job("guest", "students", 8).on("n1"))
        .at("10s", ofSize(4, 2, 360).strategy(allAtOnce)).apply("20m", ofSize(8, 2, 360).strategy(allAtOnce)));

    assertThat(outcome.starts("llm")).containsExactly(0, 0, 20, 26);
  }

  @Test
  void aSurgePodGetsNoAdviceWhileAnOldPodTerminates() throws IOException {
    GpuStory healthy = oneNode(false, 8, 8).at("0s", ofSize(2, 3, 600)).apply("20m", ofSize(2, 3, 600).spec(NEW_VERSION));
    GpuStory stuckLater = oneNode(false, 8, 8).at("0s", ofSize(2, 2, 420)).apply("20m", ofSize(4, 2, 420));

    assertThat(play(healthy).message("llm")).doesNotContain("maxSurge");
    assertThat(play(stuckLater).message("llm")).contains("maxSurge: 0");
  }

  @Test
  void quickRolloutsInheritTheQuotaOfOnePredecessorAtATime() throws IOException {
    GpuOutcome outcome = play(oneNode(false, 4, -1).node(8, "").at("0s", service("llm", Style.NO_SURGE, 300).pods(1))
        .apply("20m", service("llm", Style.NO_SURGE, 300).pods(1).spec(NEW_VERSION))
        .apply("21m", service("llm", Style.NO_SURGE, 300).pods(1).spec("subdomain: v3")));

    assertThat(outcome.starts("llm")).containsExactly(0, 20, 25);
  }

  @Tag("slow")
  @Test
  void aScaledDownReplicaPassesNoQuotaOn() throws IOException {
    GpuOutcome outcome = play(oneNode(false, 8, -1).node(16, "").at("0s", service("llm", Style.NO_SURGE, 300))
        .step("19m", "scale: deployment/llm, replicas: 1")
        .apply("20m", ofSize(8, 1, 300).strategy("rollingUpdate: {maxSurge: 0, maxUnavailable: 1}")));

    assertThat(outcome.starts("llm")).hasSize(3).last().isIn(24, 25);
  }

  @Test
  void aReplacementDoesNotAwaitAPredecessorWithAnHourOfGrace() throws IOException {
    GpuOutcome outcome = play(besideWaitingGuest(false, service("llm", Style.NO_SURGE, 3600).pods(1))
        .apply("20m", service("llm", Style.NO_SURGE, 3600).pods(1).spec(NEW_VERSION)));

    assertThat(outcome.starts("llm")).containsExactly(0, 20);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1000, 1", "1, 0"})
  void aBorrowersReservationYieldsUnlessTheLimitRefusesTheEvictions(int limit, int yields) throws IOException {
    GpuOutcome outcome = play(oneNode(false, 8, -1).node(8, "", "unschedulable: true").queue("research", 0)
        .withArg("FairShare", "maxEvictionsPerMinute: " + limit).step("1m", "uncordon: n1")
        .at("0s", service("llm", Style.SURGE, 300).pods(1), job("long", "research", 2).pods(2))
        .at("1m", job("far", "research", 8)).at("18m", job("guest", "students", 4).on("n0"))
        .step("20m", "scale: deployment/llm, replicas: 0").at("1210s", job("owner", "serving", 8).on("n0")));

    assertThat(outcome.minutes("roomAbandoned", "guest")).hasSize(yields);
    assertThat(outcome.starts("owner")).hasSize(yields);
  }

  @Test
  void aReplicaThatHasReclaimedOneNodeLeavesAPreemptorItsRoomOnAnother() throws IOException {
    GpuStory story = new GpuStory().node(4, "").node(4, "").queue("serving", 4).queue("research", 4).queue("students", 0)
        .at("0s", job("guest", "students", 4).on("n0").spec("terminationGracePeriodSeconds: 120"),
            job("minor", "research", 4).on("n1").priority("best-effort"))
        .at("20m", llm(Style.SURGE).pods(1)).at("20m10s", job("urgent", "research", 4).on("n1"));

    GpuOutcome outcome = play(story);

    assertThat(outcome.nodes("llm")).containsExactly("n0");
    assertThat(outcome.starts("urgent")).containsExactly(20);
  }
}
