package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.gpusOfNodes;
import static io.berth.app.internal.simulate.GpuStory.job;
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

/** Several pods of one workload, each with alternatives of different sizes. */
@ExtendWith(CheckedShortcuts.class)
@Tag("queues")
class ManyAlternativesScenarioTest {
  @TempDir private Path folder;

  @Test
  void podsThatGetTheirLargerAlternativeReclaimTogether() throws IOException {
    GpuStory story = GpuStory.withClaims().node(1, "").node(8, "").node(8, "").node(8, "")
        .alternatives("either", gpusOfNodes(1, 0), gpusOfNodes(4, 1, 2, 3)).queue("serving", 1).queue("team", 24).queue("guests", 0)
        .at("0s", deployment("web", "serving", 1).priority("inference").on("n0")).at("1s", job("guest", "guests", 4).pods(6))
        .at("10m", job("sweep", "team", 0).claim("either").pods(6));

    assertThat(GpuOutcome.of(story, "15m", folder).seconds("bound", "sweep")).hasSize(6).allMatch(second -> second <= 632);
  }

  private static Work service(int revision) {
    return deployment("llm", "prod", 0).claim("either").pods(5).priority("inference").strategy("type: Recreate")
        .podAnnotated("revision: '" + revision + "'");
  }

  /** One of the five replicas has one GPU, and the others two. */
  @ParameterizedTest
  @ValueSource(strings = {"n0", "n1", "n2"})
  void replicasOfTwoSizesKeepToTheirOwnPlacesInARecreate(String crowded) throws IOException {
    GpuStory story = GpuStory.withClaims().node(4, "").node(4, "").node(4, "").template("gpu-3", "deviceClassName: gpu, count: 3")
        .alternatives("either", "deviceClassName: gpu, count: 2", "deviceClassName: gpu, count: 1").queue("prod", 12).queue("lab", 0)
        .at("0s", job("guest", "lab", 3).on(crowded)).at("10s", service(0));
    for (int revision = 1; revision <= 3; revision++) {
      story.apply(10 * revision + "m", service(revision));
    }

    GpuOutcome outcome = GpuOutcome.of(story, "35m", folder);

    assertThat(outcome.minutes("preempted", "guest")).isEmpty();
    assertThat(outcome.starts("llm")).hasSize(20);
  }
}
