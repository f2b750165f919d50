package io.berth.app.simulate;

import static io.berth.app.simulate.GpuStory.deployment;
import static io.berth.app.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reclaims and preemptions for jobs whose claims have alternatives or are shared, and for the replacements of lost pods. */
class ConstrainedJobsScenarioTest {
  private static final String TWO_OF_N0_OR_FOUR_OF_N1 = """
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: either},
       spec: {spec: {devices: {requests: [{name: gpu, firstAvailable: [
         {name: fast, deviceClassName: gpu, count: 2, selectors: [{cel: {expression: "device.attributes['gpu.example.com'].model == 'n0'"}}]},
         {name: slow, deviceClassName: gpu, count: 4, selectors: [{cel: {expression: "device.attributes['gpu.example.com'].model == 'n1'"}}]}
       ]}]}}}}""";
  private static final String SHARED = """
      {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: shared},
       spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu, count: 8}}]}}}""";

  @TempDir private Path folder;

  @ParameterizedTest(name = "{0} members, quota {1}, limit {2}, victim of queue {3}")
  @CsvSource({"2, 4, -1, b", "1, 2, 3, b", "2, 4, 4, b", "2, 4, 4, a", "2, 4, 7, a"})
  void aJobPassesOverAnIdleNodeWhoseAlternativeItCannotAfford(int members, int quota, int limit, String giver) throws IOException {
    Work me = job("me", "a", 0).claim("either");
    GpuStory story = GpuStory.withClaims().node(4, "").node(4, "").add(TWO_OF_N0_OR_FOUR_OF_N1).queue("a", quota, limit, "").queue("b", 0)
        .at("0s", job("victim", giver, 4).priority("best-effort").on("n0")).at("10m", members == 1 ? me : me.gang(members));

    GpuOutcome outcome = GpuOutcome.of(story, "12m", folder);

    assertThat(outcome.starts("me")).hasSize(members).containsOnly(10);
  }

  @ParameterizedTest(name = "quota {0}")
  @CsvSource({"4, 1", "3, 0"})
  void aJobReclaimsForItsLargerAlternativeOnlyWithinItsQuota(int quota, int starts) throws IOException {
    GpuStory story =
        GpuStory.withClaims().node(4, "").node(4, "").add(TWO_OF_N0_OR_FOUR_OF_N1).queue("a", quota).queue("b", 0).queue("c", 4)
            .at("0s", job("owner", "c", 4).on("n0"), job("borrower", "b", 4).on("n1")).at("10m", job("me", "a", 0).claim("either"));

    GpuOutcome outcome = GpuOutcome.of(story, "12m", folder);

    assertThat(outcome.starts("me")).hasSize(starts);
    assertThat(outcome.minutes("preempted", "borrower")).hasSize(starts);
  }

  /** Without its sibling's two GPUs on n1, the department would be within its quota with two more, but not with four. */
  @Test
  void aLargerAlternativeTakesNoLongJobForALoanOfItsDepartment() throws IOException {
    GpuStory story = GpuStory.withClaims().node(2, "").node(4, "").node(6, "").add(TWO_OF_N0_OR_FOUR_OF_N1).queue("department", 8)
        .queue("a", 4, -1, "parentQueue: department").queue("b", 4, -1, "parentQueue: department").queue("c", 2).queue("d", 0)
        .template("gpu-2", "deviceClassName: gpu, count: 2")
        .at("0s", job("owner", "c", 2).on("n0"), job("sibling", "b", 2).on("n1"), job("long", "d", 2).on("n1"),
            job("rest", "b", 2).pods(3).on("n2"))
        .at("3h", job("me", "a", 0).claim("either"));

    assertThat(GpuOutcome.of(story, "3h2m", folder).minutes("preempted", "long")).isEmpty();
  }

  @Test
  void aGangTakesBothAlternativesIfItsQuotaCoversThem() throws IOException {
    GpuStory story = GpuStory.withClaims().node(2, "").node(4, "").add(TWO_OF_N0_OR_FOUR_OF_N1).queue("a", 6).queue("b", 0)
        .at("0s", job("borrower", "b", 1).on("n0")).at("10m", job("me", "a", 0).claim("either").gang(2));

    assertThat(GpuOutcome.of(story, "12m", folder).starts("me")).containsExactly(10, 10);
  }

  @Test
  void aJobGetsItsTurnBesideAnIdleNodeThatItsLimitRulesOut() throws IOException {
    GpuStory story = GpuStory.withClaims().node(2, "").node(4, "").add(TWO_OF_N0_OR_FOUR_OF_N1).queue("a", 3, 3, "")
        .at("0s", job("short", "a", 1).on("n0").runs("10m"), job("long", "a", 1).on("n0").runs("15m"))
        .at("1m", job("me", "a", 0).claim("either")).at("2m", job("later", "a", 1).on("n0"));

    assertThat(GpuOutcome.of(story, "20m", folder).starts("me")).containsExactly(15);
  }

  /** The gang has all GPUs of n0 through one claim, and a lower priority of its queue has those of n1. */
  private static GpuStory gangThatSharesAClaim(int graceSeconds) {
    Work gang = job("gang", "b", 0).sharedClaim("shared").gang(2).spec("terminationGracePeriodSeconds: " + graceSeconds);
    return GpuStory.withClaims().node(8, "").node(8, "").add(SHARED).queue("a", 8).queue("b", 8)
        .at("0s", job("low", "b", 8).priority("best-effort").on("n1")).at("10s", gang);
  }

  @ParameterizedTest(name = "grace period {0} s")
  @ValueSource(ints = {30, 300})
  void aReclaimedGangKeepsItsNewNodeWhileItsOldPodsReleaseTheClaim(int graceSeconds) throws IOException {
    GpuStory story = gangThatSharesAClaim(graceSeconds).at("10m", job("owner", "a", 8).on("n0")).until("17m");

    assertThat(story.simulate(folder, "--timeline")).contains("completed: preemption for default/gang-").doesNotContain("abandoned");
  }

  @Test
  void nothingIsPreemptedForAGangWhoseClaimIsOnALostNode() throws IOException {
    GpuOutcome outcome = GpuOutcome.of(gangThatSharesAClaim(30).step("10m", "lose: n0"), "20m", folder);

    assertThat(outcome.minutes("preempted", "low")).isEmpty();
    assertThat(outcome.message("gang")).contains("resourceclaim not available on the node");
  }

  /** The zones are a for n0 and n1, and b for n2, whose job is older. A limit of 8 holds the replacement until its pod is written off. */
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

  @Test
  void theGangPreemptsOnceTheLostNodeIsDeleted() throws IOException {
    GpuStory story = gangThatSharesAClaim(30).step("10m", "lose: n0").step("20m", "delete: node/n0");

    assertThat(GpuOutcome.of(story, "25m", folder).starts("gang")).hasSize(4);
  }
}
