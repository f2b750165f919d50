package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuStory.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.CheckedShortcuts;
import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Reclaims beside claims that get fewer GPUs than they were expected to. */
@NullMarked
@ExtendWith(CheckedShortcuts.class)
@Tag("queues")
class CountedDevicesScenarioTest {
  @TempDir private Path folder;

  @Test
  void theUnallocatedClaimOfABoundPodTakesNoGpusFromAReclaim() throws IOException {
    GpuStory story = GpuStory.nodeWithClaims().queue("a", 8).queue("b", 0).add("""
        {apiVersion: v1, kind: Pod, metadata: {name: stuck}, spec: {nodeName: n0, containers: [{name: main, image: app}],
         resourceClaims: [{name: gpus, resourceClaimTemplateName: gpu-4}]}}""");
    story.at("0s", job("victim", "b", 1)).at("60m", job("me", "a", 8));

    assertThat(GpuOutcome.of(story, "70m", folder).starts("me")).containsExactly(60);
  }

  /** The preemptor asks for all GPUs of a node. The other nodes keep the least cost of that request as it is. */
  @Test
  void aPreemptorReservesLessInItsQueueWhenItsNodeLosesGpus() throws IOException {
    GpuStory story = GpuStory.nodeWithClaims().node(1, "").node(4, "").template("all", "deviceClassName: gpu, allocationMode: All")
        .queue("a", 8, 8, "").queue("b", 0).at("0s", job("victim", "b", 8).spec("terminationGracePeriodSeconds: 300"))
        .at("60m", job("me", "a", 0).claim("all").on("n0")).at("61m", job("next", "a", 4).on("n2"))
        .step("62m", "patch: resourceslice/n0, with: {spec: {devices: [{name: gpu-0}, {name: gpu-1}]}}");

    GpuOutcome outcome = GpuOutcome.of(story, "70m", folder);

    assertThat(outcome.starts("next")).containsExactly(62);
    assertThat(outcome.starts("me")).containsExactly(65);
  }
}
