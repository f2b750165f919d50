package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.statefulSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue plugins as a user gets them who enables them by name, without arguments or gates. */
@ExtendWith(CheckedShortcuts.class)
@Tag("gangs")
class DefaultQueuesScenarioTest {
  @TempDir private Path folder;

  private GpuOutcome withFairShare(GpuStory story, String until) throws IOException {
    return GpuOutcome.of(story.withOnly("FairShare", "QueueCapacity"), until, folder);
  }

  private GpuOutcome withLimitsOnly(GpuStory story, String until) throws IOException {
    return GpuOutcome.of(story.withOnly("QueueCapacity"), until, folder);
  }

  private static GpuStory loanBesideLongJobs() {
    return GpuStory.nodes(2).queue("a", 0).queue("b", 0).at("0s", job("long", "a", 8).pods(2)).at("9h", job("loan", "b", 8).runs("10m"));
  }

  @Test
  void aLoanEvictsNoLongJobAndItsMessageSaysWhatItWaitsFor() throws IOException {
    GpuOutcome outcome = withFairShare(loanBesideLongJobs(), "550m");

    assertThat(outcome.minutes("preempted", "long")).isEmpty();
    assertThat(outcome.message("loan")).contains("only as a loan", "too much work", "wait for pods to end, or raise the quota");
  }

  private GpuOutcome inVolcanosGroupToo(Work gang) throws IOException {
    GpuStory story = new GpuStory().node(8, "rack: r").queue("a", 8).withOnly("QueueCapacity", "VolcanoPodGroups")
        .add("{apiVersion: scheduling.volcano.sh/v1beta1, kind: PodGroup, metadata: {name: both}, spec: {minMember: 3}}");
    return GpuOutcome.of(story.at("0s", gang.podAnnotated("scheduling.k8s.io/group-name: both")), "1m", folder);
  }

  @Test
  void aGroupOfAnotherFormatComesBeforeTheMinimumOfTheOwner() throws IOException {
    assertThat(inVolcanosGroupToo(job("both", "a", 2).gang(3)).starts("both")).containsExactly(0, 0, 0);
  }

  @Test
  void aGroupOfAnotherFormatDropsNoRequiredTopology() throws IOException {
    GpuOutcome outcome = inVolcanosGroupToo(
        job("both", "a", 2).gang(3).annotated("kai.scheduler/topology: racks, kai.scheduler/topology-required-placement: rack"));

    assertThat(outcome.starts("both")).isEmpty();
    assertThat(outcome.message("both")).contains("remove it from all but one");
  }

  @Test
  void withKaisPolicyWeightsAloneStillEvict() throws IOException {
    assertThat(withFairShare(loanBesideLongJobs().withArg("FairShare", "reclaimPolicy: kai"), "550m").starts("loan")).containsExactly(540);
  }

  @Test
  void aBorrowerThatEndsWithinTwoMinutesIsNotEvicted() throws IOException {
    GpuOutcome outcome = withFairShare(GpuStory.nodes(1).queue("a", 8).queue("b", 0).at("0s", job("short", "b", 8).runs("90s"))
        .at("10s", job("owner", "a", 8)), "5m");

    assertThat(outcome.minutes("preempted", "short")).isEmpty();
    assertThat(outcome.starts("owner")).containsExactly(1);
  }

  @Test
  void aQuotaOfClaimedGpusComesBack() throws IOException {
    GpuStory story = GpuStory.nodeWithClaims().queue("a", 8).queue("b", 0).at("0s", job("guest", "b", 8)).at("1h", job("owner", "a", 8));

    assertThat(withFairShare(story, "70m").starts("owner")).containsExactly(60);
  }

  @Test
  void ofTwoGangsThatDoNotFitTogetherOneStartsWhole() throws IOException {
    GpuOutcome outcome = withLimitsOnly(GpuStory.nodes(2).queue("a", 8).queue("b", 8)
        .at("0s", job("first", "a", 4).gang(3), job("second", "b", 4).gang(3)), "5m");

    assertThat(outcome.starts("first")).hasSize(3);
    assertThat(outcome.starts("second")).isEmpty();
  }

  @Test
  void aGangThatCanNeverStartEvictsNothing() throws IOException {
    GpuOutcome outcome = withFairShare(GpuStory.nodes(2).queue("a", 24).queue("b", 0).at("0s", job("guest", "b", 8))
        .at("6h", job("gang", "a", 8).gang(3)), "7h");

    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
    assertThat(outcome.starts("gang")).isEmpty();
  }

  @Test
  void aBrokenGangGivesItsGpusBack() throws IOException {
    GpuOutcome outcome = withLimitsOnly(GpuStory.nodes(3).queue("a", 24).at("0s", job("gang", "a", 8).gang(3))
        .at("10m", job("next", "a", 8)).step("20m", "drain: n2"), "40m");

    assertThat(outcome.starts("next")).singleElement().satisfies(minute -> assertThat(minute).isBetween(25, 27));
  }

  private static GpuStory gangThatMustReclaim(Work gang, String borrowerArrives, String specOfBorrower) {
    return GpuStory.nodes(3).queue("a", 16).queue("b", 0, -1, specOfBorrower).at("0s", gang.gang(2).preferring("n0", "n1"))
        .at(borrowerArrives, job("guest", "b", 8)).step("20m", "drain: n1");
  }

  @Test
  void aBrokenGangOutlastsItsPreemptionDelay() throws IOException {
    Work gang = job("gang", "a", 8).annotated("kai.scheduler/preemption-delay: 10m");
    GpuOutcome outcome = withFairShare(gangThatMustReclaim(gang, "1m", ""), "40m");

    assertThat(outcome.starts("gang")).containsExactly(0, 0, 30);
  }

  @Test
  void aBrokenGangOutlastsTheMinimumRunTimeOfItsVictim() throws IOException {
    GpuOutcome outcome = withFairShare(gangThatMustReclaim(job("gang", "a", 8), "19m", "reclaimMinRuntime: 15m"), "40m");

    assertThat(outcome.starts("gang")).containsExactly(0, 0, 34);
  }

  @Test
  void anUrgentJobPreemptsAtItsLimitBesideAnIdleNode() throws IOException {
    GpuOutcome outcome = withLimitsOnly(GpuStory.nodes(2).queue("a", 8, 8, "").at("0s", job("low", "a", 8))
        .at("1h", job("urgent", "a", 8).priority("urgent")), "70m");

    assertThat(outcome.starts("urgent")).containsExactly(60);
  }

  @Test
  void aResizeLeavesAPreemptorItsPartOfTheLimit() throws IOException {
    GpuOutcome outcome = withLimitsOnly(GpuStory.nodes(2).add("""
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: a}, spec: {resources: {
          cpu: {quota: -1, limit: 14000}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}}}""")
        .at("0s", statefulSet("db", "a", 0).cpus(2).priority("inference").on("n1"), job("low", "a", 8).cpus(4).on("n0"))
        .at("1h", job("urgent", "a", 8).cpus(8).priority("urgent").on("n0")).step("3610s", "resize: pod/db-0, requests: {cpu: 8}"), "70m");

    assertThat(outcome.starts("urgent")).containsExactly(60);
  }

  @Test
  void aResizeWithinItsQuotaReclaims() throws IOException {
    GpuOutcome outcome = withFairShare(GpuStory.nodes(1).queue("a", 0).add("""
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: b}, spec: {resources: {
          cpu: {quota: 0, limit: -1, overQuotaWeight: 1}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}}}""")
        .at("0s", statefulSet("db", "a", 0).cpus(4), job("guest", "b", 0).cpus(60)).step("1h", "resize: pod/db-0, requests: {cpu: 32}"),
        "70m");

    assertThat(outcome.minutes("preempted", "guest")).containsExactly(60);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRolloutKeepsItsGpusWithoutBackfill(boolean claims) throws IOException {
    GpuStory cluster = claims ? GpuStory.withClaims().node(8, "").node(8, "") : GpuStory.nodes(2);
    GpuOutcome outcome = withFairShare(cluster.queue("a", 8).queue("b", 0).at("0s", statefulSet("llm", "a", 8), job("guest", "b", 8))
        .at("1m", job("waiting", "b", 8)).apply("1h", statefulSet("llm", "a", 8).spec("hostname: v2")), "70m");

    assertThat(outcome.starts("llm")).containsExactly(0, 60);
    assertThat(outcome.starts("waiting")).isEmpty();
    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
  }

  @Test
  void aLostMemberKeepsItsGpusWithoutBackfill() throws IOException {
    GpuOutcome outcome = withLimitsOnly(GpuStory.nodes(2).queue("a", 16).queue("b", 0).at("0s", job("gang", "a", 8).gang(2))
        .at("1m", job("waiting", "b", 8)).step("10m", "drain: n1").step("605s", "uncordon: n1"), "20m");

    assertThat(outcome.starts("gang")).containsExactly(0, 0, 10);
    assertThat(outcome.starts("waiting")).isEmpty();
  }

  @Test
  void aGangKeepsItsFirstNewNodeWithoutBackfill() throws IOException {
    GpuOutcome outcome = withLimitsOnly(GpuStory.nodes(1).queue("a", 32).at("0s", job("old", "a", 8)).at("1m", job("gang", "a", 8).gang(2))
        .registers("2m", "x", "").registers("2m", "z", "").at("3m", job("small", "a", 1)).starts("4m", "x").starts("7m", "z"), "14m");

    assertThat(outcome.starts("gang")).containsExactly(7, 7);
  }

  @Test
  void withoutBackfillAWaitingJobReservesNothing() throws IOException {
    GpuStory story = GpuStory.nodes(1).queue("a", 16).at("0s", job("half", "a", 4)).at("1m", job("large", "a", 8))
        .at("20m", job("small", "a", 4));

    assertThat(withFairShare(story, "30m").starts("small")).containsExactly(20);
    assertThat(GpuOutcome.of(story.withOnly("GpuCluster"), "30m", folder).starts("small")).isEmpty();
  }

  @Test
  void backfillWorksWithoutQueues() throws IOException {
    GpuStory story =
        GpuStory.nodes(1).at("0s", job("half", "", 4).runs("30m")).at("1m", job("large", "", 8)).at("20m", job("small", "", 4));

    assertThat(GpuOutcome.of(story.withOnly("Backfill"), "40m", folder).starts("large")).containsExactly(30);
  }

  @Test
  void aRolloutWithoutQueuesWaitsForItsPredecessorInsteadOfPreempting() throws IOException {
    String noSurge = "type: RollingUpdate, rollingUpdate: {maxSurge: 0, maxUnavailable: 1}";
    GpuStory story = GpuStory.nodes(2).at("0s", deployment("web", "", 8).strategy(noSurge), job("low", "", 8))
        .apply("5h", deployment("web", "", 8).strategy(noSurge).spec("hostname: v2"));
    GpuOutcome outcome = GpuOutcome.of(story.withOnly("OPSche"), "310m", folder);

    assertThat(outcome.starts("web")).containsExactly(0, 300);
    assertThat(outcome.minutes("preempted", "low")).isEmpty();
  }
}
