package io.berth.app.internal.simulate.preemption;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The choice between elastic members and whole jobs of the queue {@code lab}, for a preemption or a reclaim at minute 60. */
@ExtendWith(CheckedShortcuts.class)
@Tag("queues")
class ElasticVictimsScenarioTest {
  @TempDir private Path folder;

  private static Work elastic(String name) {
    return job(name, "lab", 8).pods(4).annotated("kai.scheduler/batch-min-member: '2'");
  }

  private static GpuStory cluster(int nodes) {
    return GpuStory.nodes(nodes).queue("lab", 0).queue("prod", 32);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lab", "prod"})
  void twoJobsShrinkAlthoughEndingTheYoungerLosesALittleLess(String queue) throws IOException {
    GpuStory story =
        cluster(8).at("0s", elastic("one")).at("5m", elastic("two")).at("1h", job("mine", queue, 8).gang(4).priority("urgent"));

    GpuOutcome outcome = GpuOutcome.of(story, "62m", folder);

    assertThat(outcome.starts("mine")).hasSize(4);
    assertThat(outcome.minutes("preempted", "one")).hasSize(2);
    assertThat(outcome.minutes("preempted", "two")).hasSize(2);
  }

  /** A member loses 1.7 GPU-hours after twelve minutes, and 0.7 after five. */
  @ParameterizedTest
  @CsvSource({"lab, 48m, 0", "prod, 48m, 0", "prod, 55m, 1"})
  void theWholeLossOfAMemberCountsForAWaitForAnOutage(String queue, String start, int victims) throws IOException {
    GpuStory story = new GpuStory().node(8, "zone: a").node(8, "zone: a").node(8, "zone: a").node(8, "zone: a").node(8, "")
        .queue("lab", 0).queue("prod", 32).at(start, elastic("elastic").spec("nodeSelector: {zone: a}")).step("1h", "cordon: n4")
        .at("1h5s", job("mine", queue, 8).priority("urgent")).step("1h1m30s", "uncordon: n4");

    GpuOutcome outcome = GpuOutcome.of(story, "63m", folder);

    assertThat(outcome.starts("mine")).hasSize(1);
    assertThat(outcome.minutes("preempted", "elastic")).hasSize(victims);
  }

  @ParameterizedTest
  @CsvSource({"lab, 28m, train, elastic", "prod, 28m, train, elastic", "lab, 32m, train, whole", "prod, 32m, train, whole",
    "prod, 1m, best-effort, whole"})
  void aWholeJobGoesIfAMemberLosesOverTwiceAsMuchOrOutranksIt(String queue, String start, String priority, String victim)
      throws IOException {
    GpuStory story = cluster(5).at("0s", elastic("elastic")).at(start, job("whole", "lab", 8).priority(priority))
        .at("1h", job("mine", queue, 8).priority("urgent"));

    assertThat(GpuOutcome.of(story, "62m", folder).minutes("preempted", victim)).containsExactly(60);
  }
}
