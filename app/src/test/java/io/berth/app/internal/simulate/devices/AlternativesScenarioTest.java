package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuStory.gpusOfNodes;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import io.berth.app.internal.simulate.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reclaims, preemptions and turns of a job whose members each claim two GPUs of {@code n0}, or else four of {@code n1}. */
@NullMarked
@Tag("queues")
class AlternativesScenarioTest {
  @TempDir private Path folder;

  private static GpuStory cluster() {
    return GpuStory.withClaims().template("gpu-2", "deviceClassName: gpu, count: 2")
        .alternatives("either", gpusOfNodes(2, 0), gpusOfNodes(4, 1));
  }

  private static Work me() {
    return job("me", "a", 0).claim("either");
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0} members, quota {1}, limit {2}, victim of queue {3}")
  @CsvSource({"2, 4, -1, b", "1, 2, 3, b", "2, 4, 4, b", "2, 4, 4, a", "2, 4, 7, a"})
  void aJobPassesOverAnIdleNodeWhoseAlternativeItCannotAfford(int members, int quota, int limit, String giver) throws IOException {
    GpuStory story = cluster().node(4, "").node(4, "").queue("a", quota, limit, "").queue("b", 0)
        .at("0s", job("victim", giver, 4).priority("best-effort").on("n0")).at("10m", members == 1 ? me() : me().gang(members));

    GpuOutcome outcome = GpuOutcome.of(story, "12m", folder);

    assertThat(outcome.starts("me")).hasSize(members).containsOnly(10);
  }

  @Tag("slow")
  @ParameterizedTest(name = "quota {0}")
  @CsvSource({"4, 1", "3, 0"})
  void aJobReclaimsForItsLargerAlternativeOnlyWithinItsQuota(int quota, int starts) throws IOException {
    GpuStory story = cluster().node(4, "").node(4, "").queue("a", quota).queue("b", 0).queue("c", 4)
        .at("0s", job("owner", "c", 4).on("n0"), job("borrower", "b", 4).on("n1")).at("10m", me());

    GpuOutcome outcome = GpuOutcome.of(story, "12m", folder);

    assertThat(outcome.starts("me")).hasSize(starts);
    assertThat(outcome.minutes("preempted", "borrower")).hasSize(starts);
  }

  /**
   * Without its sibling's two GPUs on n1, the department would be within its quota with two more, but not with four. So the job may take the
   * long one only if the sibling can give a further pod, as may a job that asks for four GPUs outright.
   */
  @Tag("slow")
  @ParameterizedTest(name = "claim {0}, the sibling's other pods have the class {1}")
  @CsvSource({"either, build, 0", "gpu-4, build, 0", "either, train, 1", "gpu-4, train, 1"})
  void aLargerAlternativeTakesNoLongJobForALoanOfItsDepartment(String claim, String priority, int taken) throws IOException {
    GpuStory story = cluster().node(2, "").node(4, "").node(6, "").queue("department", 8)
        .queue("a", 4, -1, "parentQueue: department").queue("b", priority.equals("build") ? 6 : 4, -1, "parentQueue: department")
        .queue("c", 2).queue("d", 0)
        .at("0s", job("owner", "c", 2).on("n0"), job("sibling", "b", 2).on("n1"), job("long", "d", 2).on("n1"),
            job("rest", "b", 2).pods(3).priority(priority).on("n2"))
        .at("3h", job("me", "a", 0).claim(claim).on("n1"));

    assertThat(GpuOutcome.of(story, "3h2m", folder).minutes("preempted", "long")).hasSize(taken);
  }

  @Test
  void aGangTakesBothAlternativesIfItsQuotaCoversThem() throws IOException {
    GpuStory story = cluster().node(2, "").node(4, "").queue("a", 6).queue("b", 0)
        .at("0s", job("borrower", "b", 1).on("n0")).at("10m", me().gang(2));

    assertThat(GpuOutcome.of(story, "12m", folder).starts("me")).containsExactly(10, 10);
  }

  @Test
  void aJobGetsItsTurnBesideAnIdleNodeThatItsLimitRulesOut() throws IOException {
    GpuStory story = cluster().node(2, "").node(4, "").queue("a", 3, 3, "")
        .at("0s", job("short", "a", 1).on("n0").runs("10m"), job("long", "a", 1).on("n0").runs("15m"))
        .at("1m", me()).at("2m", job("later", "a", 1).on("n0"));

    assertThat(GpuOutcome.of(story, "20m", folder).starts("me")).containsExactly(15);
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0} members, limit {1}")
  @CsvSource({"2, 4, 2", "3, 6, 3", "3, 8, 2", "3, 10, 1", "3, 12, 0"})
  void aGangReclaimsOnlyForTheMembersThatItsLimitKeepsFromIdleGpus(int members, int limit, int victims) throws IOException {
    GpuStory story = cluster().node(6, "").node(12, "").queue("a", limit, limit, "").queue("b", 0)
        .at("0s", job("borrower", "b", 2).pods(3).on("n0")).at("1h", me().gang(members));

    GpuOutcome outcome = GpuOutcome.of(story, "1h2m", folder);

    assertThat(outcome.starts("me")).hasSize(members).containsOnly(60);
    assertThat(outcome.minutes("preempted", "borrower")).hasSize(victims);
  }

  @Tag("slow")
  @ParameterizedTest(name = "member {0} must run on n1")
  @ValueSource(strings = {"first", "last"})
  void aGangMixesItsAlternativesAlsoIfOneMemberHasNoChoice(String pinned) throws IOException {
    Work[] members = Stream.of("first", "inner", "last").map(name -> {
      Work member = job(name, "a", 0).claim("either").inPodGroup("mixed");
      return name.equals(pinned) ? member.on("n1") : member;
    }).toArray(Work[]::new);
    GpuStory story = cluster().node(6, "").node(12, "").queue("a", 10).queue("b", 0).queue("c", 0)
        .add("{apiVersion: scheduling.run.ai/v2alpha2, kind: PodGroup, metadata: {name: mixed}, spec: {queue: a, minMember: 3}}")
        .at("0s", job("fast", "b", 2).pods(3).on("n0"), job("slow", "c", 4).pods(3).priority("best-effort").on("n1")).at("1h", members);

    assertThat(GpuOutcome.of(story, "1h2m", folder).starts(pinned)).containsExactly(60);
  }

  @Tag("slow")
  @ParameterizedTest(name = "the lower priority runs on {0}")
  @ValueSource(strings = {"n1", "n2"})
  void aPodPreemptsAtALimitThatOnlyItsLargerAlternativeMeets(String node) throws IOException {
    GpuStory story = cluster().node(2, "").node(4, "").node(1, "").queue("a", 4, 4, "").queue("c", 2)
        .at("0s", job("owner", "c", 2).on("n0"), job("low", "a", 1).priority("best-effort").on(node)).at("1h", me());

    assertThat(GpuOutcome.of(story, "1h2m", folder).starts("me")).containsExactly(60);
  }

  @Test
  void aPodReclaimsAndPreemptsForItsLargerAlternative() throws IOException {
    GpuStory story = cluster().node(2, "").node(4, "").node(1, "").queue("a", 4, 4, "").queue("b", 0).queue("c", 2)
        .at("0s", job("owner", "c", 2).on("n0"), job("borrower", "b", 4).on("n1"), job("low", "a", 1).priority("best-effort").on("n2"))
        .at("1h", me());

    assertThat(GpuOutcome.of(story, "1h2m", folder).starts("me")).containsExactly(60);
  }

  @Tag("slow")
  @Test
  void anAlternativeThatNoNodeHasIsIgnored() throws IOException {
    GpuStory story = cluster().node(0, "").node(8, "").queue("a", 8, 9, "").queue("b", 0)
        .at("0s", job("borrower", "b", 1).pods(7), job("low", "a", 1).priority("best-effort")).at("1h", me().gang(2));

    assertThat(GpuOutcome.of(story, "1h2m", folder).starts("me")).containsExactly(60, 60);
  }

  /** With its smallest demand of six, the gang would leave its victim enough quota to reclaim in turn. It takes eight. */
  @Tag("slow")
  @Test
  void aGangReclaimsNothingIfAPreemptionIsEnough() throws IOException {
    GpuStory story = cluster().node(6, "").node(8, "").queue("a", 10, 12, "").queue("b", 0)
        .at("0s", job("borrower", "b", 2).on("n0"), job("low", "a", 4).priority("best-effort").on("n0")).at("1h", me().gang(3));

    GpuOutcome outcome = GpuOutcome.of(story, "1h2m", folder);

    assertThat(outcome.starts("me")).hasSize(3);
    assertThat(outcome.minutes("preempted", "borrower")).isEmpty();
  }

  /** Both members would fit the quota on n0, but they must keep apart. */
  @Test
  void aGangThatWouldBorrowOnItsTrueNodesTakesNoLongJob() throws IOException {
    GpuStory story = cluster().node(4, "").node(4, "").queue("a", 4).queue("b", 0)
        .at("0s", job("long", "b", 4).on("n0")).at("3h", me().gang(2).spec(Sample.affinity("podAntiAffinity", "me", "")));

    assertThat(GpuOutcome.of(story, "3h2m", folder).minutes("preempted", "long")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest(name = "quota {0}")
  @CsvSource({"2, n0", "4, n1"})
  void aWinnerTakesALargerAlternativeThatComesFreeFirstOnlyWithinItsQuota(int quota, String node) throws IOException {
    GpuStory story = cluster().node(2, "").node(4, "").queue("a", quota).queue("b", 0).queue("c", 4)
        .at("0s", job("borrower", "b", 2).on("n0").spec("terminationGracePeriodSeconds: 120"), job("owner", "c", 4).on("n1").runs("61m"))
        .at("1h", me());

    assertThat(GpuOutcome.of(story, "1h3m", folder).nodes("me")).containsExactly(node);
  }

  @Test
  void aJobIsToldThatItsLargerAlternativeExceedsTheLimit() throws IOException {
    GpuStory story = cluster().node(2, "").node(4, "").queue("a", 2, 2, "").at("0s", me().on("n1"));

    assertThat(GpuOutcome.of(story, "1m", folder).message("me")).startsWith("On the free nodes, the job would exceed the limit of queue a");
  }
}
