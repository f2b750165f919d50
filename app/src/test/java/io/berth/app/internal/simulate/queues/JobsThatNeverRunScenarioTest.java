package io.berth.app.internal.simulate.queues;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The shares and the messages of jobs that no wait helps. */
@ExtendWith(CheckedShortcuts.class)
class JobsThatNeverRunScenarioTest {
  @TempDir private Path folder;

  private GpuOutcome play(GpuStory story) throws IOException {
    return GpuOutcome.of(story, "8m", folder);
  }

  /** Three queues have equal weights on two nodes. A job of the third needs half of them. */
  private static GpuStory besideABorrower(int limit, GpuStory.Work stuck) {
    return GpuStory.nodes(2).queue("a", 0, limit, "").queue("b", 0).queue("c", 0).at("0s", job("borrower", "b", 8).pods(2))
        .at("1s", stuck).at("5m", job("next", "c", 8));
  }

  @ParameterizedTest
  @CsvSource({"8, train", "-1, build"})
  void aJobThatAloneExceedsItsLimitOrItsQuotaEarnsNoShare(int limit, String priority) throws IOException {
    assertThat(play(besideABorrower(limit, job("stuck", "a", 8).gang(2).priority(priority))).starts("next")).containsExactly(5);
  }

  @Test
  void itEarnsOneAgainWhenItsLimitIsRaised() throws IOException {
    GpuStory story = besideABorrower(8, job("stuck", "a", 8).gang(2))
        .step("4m", "patch: queue/a, with: {spec: {resources: {gpu: {limit: 16}}}}");

    assertThat(play(story).starts("next")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aBoundThatTheJobCanNeverPassIsNamedBeforeOneThatIsFull(int members) throws IOException {
    GpuStory story = GpuStory.nodes(2).queue("all", 16).queue("team", 8, 8, "parentQueue: all")
        .step("0s", "patch: queue/all, with: {spec: {resources: {cpu: {limit: 4000}}}}")
        .at("1s", job("first", "team", 8).priority("inference")).at("1m", job("large", "team", 1).cpus(6 / members).gang(members));

    assertThat(play(story).message("large")).startsWith("The job alone requests more than the limit of parent queue all");
  }

  @Test
  void aJobThatExceedsItsQuotaOnEachSelectedNodeIsNotToldToWait() throws IOException {
    GpuStory story = GpuStory.withClaims().node(8, "").node(2, "").template("all", "deviceClassName: gpu, allocationMode: All")
        .queue("team", 4).queue("other", 8).at("0s", job("busy", "other", 8).on("n0"))
        .at("1m", job("whole", "team", 0).claim("all").priority("build").on("n0"));

    assertThat(play(story).message("whole")).contains("would exceed the quota of queue team").doesNotContain("wait for");
  }

  @Test
  void aReplicaThatNeedsACordonedZoneIsToldOfTheCordon() throws IOException {
    GpuStory story = new GpuStory().node(8, "zone: a").node(8, "zone: b", "unschedulable: true").queue("team", 8)
        .at("0s", deployment("web", "team", 1).pods(2).spec("topologySpreadConstraints: "
            + "[{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]"));

    assertThat(play(story).message("web")).contains("node n1, which is cordoned").doesNotContain("wait for");
  }

  @ParameterizedTest
  @CsvSource({"nvidia.com/gpu, 1", "accelerated, 2"})
  void theAdvisedTolerationIsNotThatOfANodeWhichIsDedicatedToAnotherTeam(String usual, int nodes) throws IOException {
    String taint = "taints: [{key: %s, effect: NoSchedule}]";
    GpuStory story = new GpuStory().node(8, "", taint.formatted("dedicated")).queue("team", 8).at("0s", job("train", "team", 1));
    for (int i = 0; i < nodes; i++) {
      story.node(8, "", taint.formatted(usual));
    }

    assertThat(play(story).message("train")).contains("does not tolerate the taint " + usual);
  }
}
