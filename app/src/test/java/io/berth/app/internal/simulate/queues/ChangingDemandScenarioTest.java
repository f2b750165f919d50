package io.berth.app.internal.simulate.queues;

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

/** The effects of a waiting job on the turns and the order of others. No team but {@code owners} has a quota. */
@ExtendWith(CheckedShortcuts.class)
class ChangingDemandScenarioTest {

  @TempDir private Path folder;

  /** Two nodes, which long jobs of research fill. */
  private static GpuStory fullCluster() {
    return new GpuStory().node(8, "").node(8, "").queue("research", 0).queue("vision", 0).at("0s", job("old", "research", 8).pods(2));
  }

  @Test
  void aTurnEndsWhenItsJobComesToNeedTheShareOfAnotherQueue() throws IOException {
    GpuStory story = fullCluster().at("1m", job("big", "research", 8).gang(2)).at("20m", job("late", "vision", 8));

    assertThat(GpuOutcome.of(story, "30m", folder).minutes("roomReleased", "big")).containsExactly(22);
  }

  @Test
  void aTurnEndsForAJobThatWouldReclaimItsRoomAlthoughAReviewCameJustBefore() throws IOException {
    GpuStory story = fullCluster().at("1m", job("next", "research", 8)).at("20m", job("late", "vision", 8))
        .step("24m30s", "patch: node/n0, with: {metadata: {labels: {audit: done}}}");

    assertThat(GpuOutcome.of(story, "30m", folder).minutes("roomReleased", "next")).containsExactly(25);
  }

  @Test
  void aJobThatCanNeverRunDoesNotCostItsQueueItsPlaceInTheOrder() throws IOException {
    GpuStory story = GpuStory.withClaims().node(8, "").template("gpu-16", "deviceClassName: gpu, count: 16")
        .queue("owners", 8).queue("vision", 0).queue("students", 0).at("0s", job("brief", "owners", 8).runs("3m"))
        .at("1m", job("never", "vision", 16).priority("urgent"), job("small", "vision", 1), job("large", "students", 8));

    assertThat(GpuOutcome.of(story, "4m", folder).starts("small")).containsExactly(3);
  }
}
