package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reclaims and preemptions for jobs that pods on other nodes keep out, for jobs whose claims are shared, and for the replacements of lost pods. */
@Tag("gangs")
class ConstrainedJobsScenarioTest {
  private static final String SHARED = """
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: shared},
       spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu, count: 8}}]}}}""";

  @TempDir private Path folder;

  private static GpuStory racks(int... nodes) {
    var story = new GpuStory();
    for (int rack = 0; rack < nodes.length; rack++) {
      for (int i = 0; i < nodes[rack]; i++) {
        story.node(8, "rack: r" + rack);
      }
    }
    return story.queue("a", 8).queue("b", 0);
  }

  private static String avoidingRacksOf(String apps) {
    return """
        affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
          {topologyKey: rack, labelSelector: {matchExpressions: [{key: app, operator: In, values: [%s]}]}}]}}""".formatted(apps);
  }

  /** The first rack has an idle node. Its jobs are many, or they are few and their quota protects one of them. */
  @Tag("slow")
  @ParameterizedTest(name = "{0} jobs in the first rack, with a quota of {1}")
  @CsvSource({"4, 0", "2, 5"})
  void aPodReclaimsInTheCheapestRackThatItCanClearOfThePodsThatItAvoids(int jobs, int quota) throws IOException {
    GpuStory story = racks(jobs + 1, 3).queue("c", quota)
        .at("0s", job("first", "c", 5).pods(jobs).spec("nodeSelector: {rack: r0}"),
            job("second", "b", 5).pods(3).spec("nodeSelector: {rack: r1}"), job("quiet", "b", 1).spec("nodeSelector: {rack: r1}"))
        .at("1h", job("me", "a", 4).spec(avoidingRacksOf("first, second")));

    GpuOutcome outcome = GpuOutcome.of(story, "1h5m", folder);

    assertThat(outcome.starts("me")).containsExactly(60);
    assertThat(outcome.minutes("preempted", "second")).containsExactly(60, 60, 60);
    assertThat(outcome.minutes("preempted", "first")).isEmpty();
    assertThat(outcome.minutes("preempted", "quiet")).isEmpty();
  }

  @Test
  void aPodCountsTheVictimsOfItsOwnNodeWhenItComparesRacks() throws IOException {
    GpuStory story = racks(2, 3)
        .at("0s", job("noisy", "b", 1).on("n0"), job("large0", "b", 7).on("n0"), job("loud", "b", 1).on("n1"),
            job("large1", "b", 7).on("n1"),
            job("second", "b", 2).on("n2"), job("third", "b", 2).on("n3"))
        .at("1h", job("me", "a", 8).spec(avoidingRacksOf("noisy, loud, second, third")));

    GpuOutcome outcome = GpuOutcome.of(story, "1h5m", folder);

    assertThat(outcome.starts("me")).containsExactly(60);
    assertThat(outcome.minutes("preempted", "noisy")).isEmpty();
  }

  /** Queue c can give only one of its two jobs on n0. */
  @Test
  void aPodTriesAnotherNodeOfTheRackIfAQuotaProtectsTheCheapest() throws IOException {
    GpuStory story = racks(4).queue("c", 5).queue("d", 8)
        .at("0s", job("half", "c", 4).pods(2).on("n0"), job("whole", "b", 8).priority("urgent").on("n1"), job("noisy", "b", 4).on("n2"),
            job("loud", "b", 4).on("n3"), job("owner2", "d", 4).on("n2"), job("owner3", "d", 4).on("n3"))
        .at("1h", job("me", "a", 8).spec(avoidingRacksOf("noisy, loud")));

    assertThat(GpuOutcome.of(story, "1h5m", folder).nodes("me")).containsExactly("n1");
  }

  @Test
  void aPodReclaimsOnEachNodeOfARackWhoseBorrowersAvoidIt() throws IOException {
    GpuStory story = racks(2).at("0s", job("shy", "b", 5).pods(2).spec(avoidingRacksOf("me"))).at("1h", job("me", "a", 1));

    assertThat(GpuOutcome.of(story, "1h5m", folder).starts("me")).containsExactly(60);
  }

  @Tag("slow")
  @ParameterizedTest(name = "the constraint counts {0}")
  @ValueSource(strings = {"me, web", "web"})
  void aPodReclaimsOnOtherNodesOfItsRackToLowerItsSkew(String apps) throws IOException {
    String spread = """
        topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule,
          labelSelector: {matchExpressions: [{key: app, operator: In, values: [%s]}]}}]""".formatted(apps);
    GpuStory story = racks(3, 1).queue("c", 8)
        .at("0s", job("owner", "c", 8).on("n3"), job("web", "b", 5).pods(3).spec("nodeSelector: {rack: r0}"))
        .at("1h", job("me", "a", 4).spec(spread));

    assertThat(GpuOutcome.of(story, "1h5m", folder).starts("me")).containsExactly(60);
  }

  /** The racks have four and two pods that count. The cheap gang has two in the second, so its eviction would raise the skew. */
  @Test
  void aPodTakesNoMoreVictimsThanItsSkewNeedsBesideAGangThatSpansRacks() throws IOException {
    String spread = """
        topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule, nodeAffinityPolicy: Ignore,
          labelSelector: {matchExpressions: [{key: app, operator: In, values: [web, near, far]}]}}]""";
    Work near = job("near", "b", 1).inPodGroup("cheap").on("n1");
    GpuStory story = racks(5, 1).queue("c", 14)
        .add("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: cheap}, spec: {queue: b, minMember: 3}}")
        .at("0s", job("early", "c", 8).on("n0").runs("10m"), job("owner", "c", 6).on("n5"), near,
            job("far", "b", 1).pods(2).inPodGroup("cheap").on("n5"))
        .at("1m", job("web", "b", 8).pods(3)).at("1h", job("me", "a", 8).on("n0").spec(spread));

    GpuOutcome outcome = GpuOutcome.of(story, "1h1m", folder);

    assertThat(outcome.starts("me")).containsExactly(60);
    assertThat(outcome.minutes("preempted", "web")).hasSize(1);
  }

  @ParameterizedTest(name = "{0} terminates")
  @CsvSource({"cache, 0", "unrelated, 1"})
  void aPodReclaimsOnlyIfThePodThatItMustBeNearStays(String leaving, int victims) throws IOException {
    String near = """
        topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}],
        affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
          {topologyKey: rack, labelSelector: {matchLabels: {app: cache}}}]}}""";
    GpuStory story = racks(3).queue("c", 16)
        .at("0s", job("borrower", "b", 8).on("n0"), job("cache", "c", 8).on("n1"), job("unrelated", "c", 8).on("n2"))
        .step("59m55s", "delete: job/" + leaving).at("1h", job("me", "a", 8).on("n0").spec(near));

    assertThat(GpuOutcome.of(story, "1h10s", folder).minutes("preempted", "borrower")).hasSize(victims);
  }

  /** The gang has all GPUs of n0 through one claim, and a lower priority of its queue has those of n1. */
  private static GpuStory gangThatSharesAClaim(int graceSeconds) {
    Work gang = job("gang", "b", 0).sharedClaim("shared").gang(2).spec("terminationGracePeriodSeconds: " + graceSeconds);
    return GpuStory.withClaims().node(8, "").node(8, "").add(SHARED).queue("a", 8).queue("b", 8)
        .at("0s", job("low", "b", 8).priority("best-effort").on("n1")).at("10s", gang);
  }

  @Tag("slow")
  @ParameterizedTest(name = "grace period {0} s")
  @ValueSource(ints = {30, 300})
  void aReclaimedGangKeepsItsNewNodeWhileItsOldPodsReleaseTheClaim(int graceSeconds) throws IOException {
    GpuStory story = gangThatSharesAClaim(graceSeconds).at("10m", job("owner", "a", 8).on("n0")).until("17m");

    assertThat(story.simulate(folder, "--timeline")).contains("completed: preemption for default/gang-").doesNotContain("abandoned");
  }

  /** The owner needs the four idle GPUs and those of the borrower. A search that counted the claim twice would see none as idle. */
  @Test
  void aJobReclaimsBesideTwoPodsThatShareAClaim() throws IOException {
    GpuStory story = GpuStory.withClaims().node(16, "").add(SHARED).queue("a", 8).queue("b", 0).queue("c", 8)
        .at("0s", job("pair", "c", 0).sharedClaim("shared").gang(2), job("borrower", "b", 4)).at("1h", job("owner", "a", 8));

    assertThat(GpuOutcome.of(story, "1h5m", folder).starts("owner")).containsExactly(60);
  }

  @Test
  void aPodThatIsTooLargeTogetherWithItsAllocatedClaimIsToldSo() throws IOException {
    GpuStory story = GpuStory.nodeWithClaims().add(SHARED).queue("a", 16)
        .at("0s", job("first", "a", 0).sharedClaim("shared")).at("1m", job("me", "a", 1).sharedClaim("shared"));

    assertThat(GpuOutcome.of(story, "2m", folder).message("me")).contains("even when all are free");
  }

  @Test
  void nothingIsPreemptedForAGangWhoseClaimIsOnALostNode() throws IOException {
    GpuOutcome outcome = GpuOutcome.of(gangThatSharesAClaim(30).step("10m", "lose: n0"), "20m", folder);

    assertThat(outcome.minutes("preempted", "low")).isEmpty();
    assertThat(outcome.message("gang")).contains("resourceclaim not available on the node");
  }

  /** The zones are a for n0 and n1, and b for n2, whose job is older. A limit of 8 holds the replacement until its pod is written off. */
  @Tag("slow")
  @ParameterizedTest(name = "limit {0}")
  @ValueSource(ints = {-1, 8})
  void aReplacementDoesNotReclaimInTheZoneOfItsLostPod(int limit) throws IOException {
    Work replica = deployment("replica", "a", 8).spec("""
        affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
          {topologyKey: zone, labelSelector: {matchLabels: {app: replica}}}]}}""");
    GpuStory story = GpuStory.withClaims().node(8, "zone: a").node(8, "zone: a").node(8, "zone: b").queue("a", 8, limit, "").queue("b", 0)
        .at("0s", job("old", "b", 8).on("n2")).at("1m", job("young", "b", 8).on("n1")).at("2m", replica).step("10m", "lose: n0");

    GpuOutcome outcome = GpuOutcome.of(story, "20m", folder);

    assertThat(outcome.minutes("preempted", "young")).isEmpty();
    assertThat(outcome.starts("replica")).hasSize(2);
  }

  @Tag("slow")
  @Test
  void theGangPreemptsOnceTheLostNodeIsDeleted() throws IOException {
    GpuStory story = gangThatSharesAClaim(30).step("10m", "lose: n0").step("20m", "delete: node/n0");

    assertThat(GpuOutcome.of(story, "25m", folder).starts("gang")).hasSize(4);
  }
}
