package io.berth.app.internal.simulate.replacements;

import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.statefulSet;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs whose pods stop at minute 10, before their controller has replaced them. */
@ExtendWith(CheckedShortcuts.class)
@Tag("gangs")
class ReturningJobsScenarioTest {
  private static final String CRASH = "finish: pod/older-*, exitCode: 1";

  @TempDir private Path folder;

  private static Work stoppingAtOnce(Work work) {
    return work.podsAnnotated("berth.io/simulated-stop-time: 0s");
  }

  /** The team's limit covers one job, which runs on {@code n0}. Its equal waits, and {@code n1} is idle. */
  private static GpuStory atTheLimit() {
    return GpuStory.nodes(2).queue("lab", 0, 8, "").queue("prod", 8).step("0s", "cordon: n1")
        .at("1s", stoppingAtOnce(job("older", "lab", 8))).step("1m", "uncordon: n1").at("2m", job("younger", "lab", 8));
  }

  /** The team has no bound, and its job fills the only node. */
  private static GpuStory onAFullNode(Work waiting) {
    return GpuStory.nodes(1).queue("lab", 0).queue("other", 0).at("0s", job("older", "lab", 8)).at("2m", waiting);
  }

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "15m", folder);
  }

  @Test
  void aReclaimedJobKeepsItsPartOfTheLimit() throws IOException {
    GpuOutcome outcome = play(atTheLimit().at("10m", job("owner", "prod", 8).on("n0")));

    assertThat(outcome.seconds("bound", "owner")).containsExactly(600);
    assertThat(outcome.seconds("bound", "older")).containsExactly(1, 610);
    assertThat(outcome.starts("younger")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"drain: n0", CRASH})
  void soDoesOneThatIsDrainedOrCrashes(String loss) throws IOException {
    GpuOutcome outcome = play(atTheLimit().step("10m", loss));

    assertThat(outcome.starts("older")).containsExactly(0, 10);
    assertThat(outcome.starts("younger")).isEmpty();
  }

  @Tag("slow")
  @Test
  void aLargeJobKeepsThePartOfAllItsPods() throws IOException {
    GpuStory story = GpuStory.nodes(6).queue("lab", 0, 40, "").step("0s", "cordon: n5")
        .at("1s", stoppingAtOnce(job("older", "lab", 1).pods(40))).step("1m", "uncordon: n5").at("2m", job("younger", "lab", 1));
    for (int node = 0; node < 5; node++) {
      story = story.step("10m", "drain: n" + node);
    }

    assertThat(GpuOutcome.of(story, "11m", folder).starts("younger")).isEmpty();
  }

  @Test
  void thatPartSurvivesARestart() throws IOException {
    GpuStory story = atTheLimit().at("10m", job("owner", "prod", 8).on("n0"));

    assertThat(GpuOutcome.withRestart(Duration.ofSeconds(605), story, "15m", folder).starts("younger")).isEmpty();
  }

  @Test
  void aJobThatCrashesKeepsItsNodeFromItsTeamsYoungerJob() throws IOException {
    GpuOutcome outcome = play(onAFullNode(job("younger", "lab", 8)).step("10m", CRASH));

    assertThat(outcome.seconds("bound", "older")).containsExactly(0, 610);
    assertThat(outcome.starts("younger")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"other, train", "lab, urgent"})
  void butNotFromAnotherTeamOrAHigherPriority(String queue, String priority) throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("lab", 0).queue("other", 0).at("0s", job("older", "lab", 8)).step("10m", CRASH)
        .at("10m2s", job("next", queue, 8).priority(priority));

    assertThat(play(story).seconds("bound", "next")).containsExactly(602);
  }

  @ParameterizedTest
  @ValueSource(strings = {"finish: pod/older-*", "delete: job/older"})
  void aJobThatWillNotBeReplacedKeepsNothing(String end) throws IOException {
    assertThat(play(onAFullNode(job("younger", "lab", 8)).step("10m", end)).starts("younger")).containsExactly(10);
  }

  @Test
  void aJobInACrashLoopKeepsItsNodeOnlyWithinItsAllowance() throws IOException {
    GpuStory story = onAFullNode(job("younger", "lab", 8));
    int second = 600;
    for (int backoff : new int[] {10, 20, 40, 80, 160, 320, 600, 600, 600}) {
      story.step(second + "s", CRASH);
      second += backoff + 1;
    }

    assertThat(GpuOutcome.of(story, "60m", folder).starts("younger")).singleElement().satisfies(at -> assertThat(at).isBetween(40, 50));
  }

  @Test
  void aYoungerJobDoesNotWinTheLoanForWhichADrainedJobIsAboutToAsk() throws IOException {
    GpuStory story = GpuStory.nodes(3).queue("lab", 0).queue("other", 0).at("0s", stoppingAtOnce(job("older", "lab", 4).preferring("n0")))
        .at("5m", job("filler", "other", 4).pods(5)).step("10m", "drain: n0").at("10m1s", job("younger", "lab", 4));

    GpuOutcome outcome = play(story);

    assertThat(outcome.seconds("bound", "older")).hasSize(2);
    assertThat(outcome.seconds("bound", "younger")).allMatch(start -> start >= outcome.seconds("bound", "older").get(1));
  }

  /** A borrower fills the first nodes, and its equal waits. So many further nodes open five seconds after the loss at minute 10. */
  private static GpuStory beforeNodesOpen(GpuStory cluster, Work older, Work younger, int first, int further) {
    IntStream.range(0, first + further).forEach(_ -> cluster.node(8, ""));
    IntStream.range(first, first + further).forEach(node -> cluster.step("0s", "cordon: n" + node));
    cluster.queue("lab", 0).queue("prod", 8).at("1s", older).at("2m", younger);
    IntStream.range(first, first + further).forEach(node -> cluster.step("10m5s", "uncordon: n" + node));
    return cluster;
  }

  private static GpuStory beforeNodesOpen(Work older, int further) {
    return beforeNodesOpen(new GpuStory(), older, job("younger", "lab", 8), 1, further);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDrainedBorrowerGetsTheNextFreeNodeBeforeItsYoungerEqual(boolean claims) throws IOException {
    GpuStory cluster = claims ? GpuStory.withClaims() : new GpuStory();

    GpuOutcome outcome = play(beforeNodesOpen(cluster, job("older", "lab", 8), job("younger", "lab", 8), 1, 1).step("10m", "drain: n0"));

    assertThat(outcome.nodes("older")).containsExactly("n0", "n1");
    assertThat(outcome.starts("younger")).isEmpty();
  }

  @Test
  void soDoesAReclaimedBorrower() throws IOException {
    GpuOutcome outcome = play(beforeNodesOpen(job("older", "lab", 8), 1).at("10m", job("owner", "prod", 8).on("n0")));

    assertThat(outcome.nodes("older")).containsExactly("n0", "n1");
    assertThat(outcome.starts("younger")).isEmpty();
  }

  @Test
  void soDoesADrainedGang() throws IOException {
    GpuStory story = beforeNodesOpen(new GpuStory(), job("older", "lab", 4).gang(2), job("younger", "lab", 4).gang(2), 1, 1);

    GpuOutcome outcome = play(story.step("10m", "drain: n0"));

    assertThat(outcome.nodes("older")).containsExactly("n0", "n0", "n1", "n1");
    assertThat(outcome.starts("younger")).isEmpty();
  }

  /** A drain leaves one hold for the core and one for the spare members. A reclaim leaves one for all. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void soDoesAnElasticGang(boolean isReclaimed) throws IOException {
    String minimum = "kai.scheduler/batch-min-member: '2'";
    GpuStory story = beforeNodesOpen(new GpuStory(), job("older", "lab", 2).pods(4).annotated(minimum),
        job("younger", "lab", 2).pods(4).annotated(minimum), 1, 1);

    GpuOutcome outcome = play(isReclaimed ? story.at("10m", job("owner", "prod", 8).on("n0")) : story.step("10m", "drain: n0"));

    assertThat(outcome.nodes("older")).filteredOn("n1"::equals).hasSizeGreaterThanOrEqualTo(2);
    assertThat(outcome.seconds("bound", "younger")).allMatch(start -> start >= outcome.seconds("bound", "older").get(4));
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void aSmallReservationLeavesTheRestOfItsNodeFree(int opened, boolean youngerStarts) throws IOException {
    Work agent = statefulSet("agent", "prod", 0).on("n1").spec("tolerations: [{operator: Exists}]");
    GpuStory story = beforeNodesOpen(job("older", "lab", 8), opened).at("1m", agent).step("10m", "drain: n0")
        .step("10m", "delete: pod/agent-0, graceful: true");

    assertThat(play(story).seconds("bound", "younger").contains(605)).isEqualTo(youngerStarts);
  }

  @Test
  void thatPlaceSurvivesARestart() throws IOException {
    GpuStory story = beforeNodesOpen(job("older", "lab", 8), 1).step("10m", "drain: n0");

    assertThat(GpuOutcome.withRestart(Duration.ofSeconds(610), story, "15m", folder).nodes("older")).containsExactly("n0", "n1");
  }

  @Test
  void theYoungerJobSaysForWhichPodItWaits() throws IOException {
    GpuStory story = GpuStory.nodes(2).queue("lab", 0).step("0s", "cordon: n1").at("1s", job("older", "lab", 8)).step("10m", "drain: n0")
        .step("10m5s", "uncordon: n1").at("10m6s", job("younger", "lab", 8));

    GpuOutcome outcome = GpuOutcome.of(story, "10m9s", folder);

    assertThat(outcome.message("younger")).contains("the replacement of pod default/older-0-");
  }

  @Test
  void theYoungerJobStartsAtOnceIfThereIsRoomForBoth() throws IOException {
    GpuOutcome outcome = play(beforeNodesOpen(job("older", "lab", 8), 2).step("10m", "drain: n0"));

    assertThat(outcome.seconds("bound", "younger")).containsExactly(605);
    assertThat(outcome.starts("older")).containsExactly(0, 10);
  }

  @Test
  void orIfTheOlderJobCannotUseTheNode() throws IOException {
    GpuStory story = beforeNodesOpen(job("older", "lab", 8).on("n0"), 1).step("10m", "drain: n0");

    assertThat(play(story).seconds("bound", "younger")).containsExactly(605);
  }

  @ParameterizedTest
  @CsvSource({"Failed, younger", "TerminatingOrFailed, older"})
  void aSlowStopCostsThePlaceOnlyIfTheJobAwaitsIt(String policy, String winner) throws IOException {
    Work older = job("older", "lab", 8).spec("terminationGracePeriodSeconds: 3600").podReplacementPolicy(policy);

    assertThat(play(beforeNodesOpen(older, 1).step("10m", "drain: n0")).nodes(winner)).endsWith("n1");
  }

  @Test
  void aLongGracePeriodCostsNothingOnceThePodHasGone() throws IOException {
    Work older = job("older", "lab", 8).spec("terminationGracePeriodSeconds: 3600").podReplacementPolicy("Failed");

    GpuOutcome outcome = play(beforeNodesOpen(older, 1).step("10m", "drain: n0").step("10m2s", "finish: pod/older-*, exitCode: 143"));

    assertThat(outcome.nodes("older")).containsExactly("n0", "n1");
  }

  @Test
  void orIfTheOlderJobHasCrashedAndKeepsItsOwnNode() throws IOException {
    assertThat(play(beforeNodesOpen(job("older", "lab", 8), 1).step("10m", CRASH)).seconds("bound", "younger")).containsExactly(605);
  }

  @Test
  void theYoungerJobStartsWhenTheDrainedJobIsDeleted() throws IOException {
    GpuStory story = beforeNodesOpen(job("older", "lab", 8), 1).step("10m", "drain: n0").step("10m7s", "delete: job/older");

    assertThat(play(story).seconds("bound", "younger")).singleElement().satisfies(at -> assertThat(at).isBetween(607, 610));
  }

  /** A gang of a short Job and two workers, which stop at once. */
  private static GpuStory gangOfTwoJobs() {
    return GpuStory.nodes(1).queue("lab", 0).queue("prod", 8)
        .add("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: run}, spec: {queue: lab, minMember: 3}}")
        .at("0s", job("fetch", "lab", 1).runs("1m").inPodGroup("run"), stoppingAtOnce(job("older", "lab", 2).pods(2)).inPodGroup("run"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"uncordon: n0", "delete: job/fetch"})
  void aGangStartsAgainAfterAReclaimAlthoughOneOfItsJobsHasSucceeded(String meanwhile) throws IOException {
    GpuStory story = gangOfTwoJobs().step("5m", meanwhile).at("10m", job("owner", "prod", 8).runs("2m"));

    assertThat(play(story).starts("older")).containsExactly(0, 0, 12, 12);
  }

  @Test
  void aNewSchedulerTakesThatFromTheJobsIfTheirPodsAreGone() throws IOException {
    GpuStory story = gangOfTwoJobs().step("5m", "delete: pod/fetch-*").at("10m", job("owner", "prod", 8).runs("2m"));

    assertThat(GpuOutcome.withRestart(Duration.ofMinutes(11), story, "15m", folder).starts("older")).containsExactly(0, 0, 12, 12);
  }

  @Test
  void theNextJobOfThatPodGroupStillNeedsItsWholeMinimum() throws IOException {
    GpuStory story = gangOfTwoJobs().at("4m", job("next", "lab", 8).pods(2).inPodGroup("run")).step("4m10s", "delete: pod/next-*")
        .step("5m", "finish: pod/older-*");

    assertThat(play(story).starts("next")).isEmpty();
  }

  /** A borrower runs on {@code n2}. The owner starts on {@code n0}, which is drained, and {@code n1} is closed unless the owner needs it. */
  private static GpuStory drainedBesideABorrower(Work owner, String atFirst) {
    return GpuStory.nodes(3).queue("prod", 16).queue("lab", 0).step("0s", atFirst).at("0s", job("guest", "lab", 8).on("n2"))
        .at("1s", stoppingAtOnce(owner)).step("10m", "drain: n0");
  }

  @Test
  void aBrokenGangDoesNotWaitForItsDrainedNode() throws IOException {
    GpuStory story = drainedBesideABorrower(job("owner", "prod", 8).gang(2), "uncordon: n1");

    assertThat(play(story).minutes("preempted", "guest")).containsExactly(10);
  }

  @Test
  void aBrokenGangWaitsForANodeThatIsOnlyCordoned() throws IOException {
    GpuStory story = GpuStory.nodes(3).queue("prod", 16).queue("lab", 0).at("0s", job("guest", "lab", 8).on("n2"))
        .at("1s", job("owner", "prod", 8).gang(2)).step("10m", "cordon: n0").step("10m", "cordon: n1")
        .step("10m1s", "finish: pod/owner-0-*, exitCode: 1");

    assertThat(play(story).minutes("preempted", "guest")).containsExactly(12);
  }

  @Test
  void aDrainedJobEvictsNobodyIfTheUpgradeReopensAnotherNodeSoon() throws IOException {
    GpuOutcome outcome = play(drainedBesideABorrower(job("owner", "prod", 8), "cordon: n1").step("10m45s", "uncordon: n1"));

    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
    assertThat(outcome.seconds("bound", "owner")).containsExactly(1, 645);
  }

  @Test
  void otherwiseItReclaimsTwoMinutesAfterTheDrain() throws IOException {
    GpuStory story = drainedBesideABorrower(job("owner", "prod", 8), "cordon: n1");

    assertThat(play(story).minutes("preempted", "guest")).containsExactly(12);
  }

  private static String rayPod(String name, String role) {
    return """
        {apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {ray.io/node-type: %s, ray.io/cluster: r, kai.scheduler/queue: lab},
          ownerReferences: [{apiVersion: ray.io/v1, kind: RayCluster, name: r, uid: r, controller: true}]},
         spec: {schedulerName: berth, priorityClassName: train,
          containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 1}}}]}}""".formatted(name, role);
  }

  @ParameterizedTest
  @CsvSource({"2m, worker, 720", "5m, head, 631"})
  void aJobWaitsAtMostTwoMinutesForAWorkerToGoInsteadOfItsLeader(String minimum, String victim, int second) throws IOException {
    GpuStory story = new GpuStory().node(2, "").queue("lab", 0, -1, "reclaimMinRuntime: " + minimum).queue("prod", 2)
        .step("0s", "create: " + rayPod("head-0", "head")).step("10m", "create: " + rayPod("worker-0", "worker"))
        .at("10m30s", job("owner", "prod", 1));

    assertThat(play(story).seconds("preempted", victim)).containsExactly(second);
  }
}
