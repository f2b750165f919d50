package io.berth.app.internal.simulate.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuOutcome;
import io.berth.app.internal.simulate.GpuStory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plans for a job whose owner's label names a class of high priority. Only plans can make room, since preemption is off. */
@Tag("queues")
final class PlansAndPreemptionPolicyScenarioTest {
  @TempDir private Path folder;

  @Tag("slow")
  @ParameterizedTest(name = "{0} with {1} nodes")
  @CsvSource({"PreemptLowerPriority, 1, 1", "Never, 1, 0", "Never, 2, 1"})
  void aPlanMovesPodsButEvictsNoneForAJobWhoseClassNeverPreempts(String policy, int nodes, int starts) throws IOException {
    GpuStory story = GpuStory.nodes(nodes).queue("a", 16).withPlans().without("DefaultPreemption")
        .add(
            "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: next}, value: 90, preemptionPolicy: " + policy + "}");
    for (int i = 0; i < nodes; i++) {
      story.step(i + "m", "cordon: n0").step(i + "m", "uncordon: n" + i).at(i + "m", GpuStory.deployment("web" + i, "a", 4));
    }
    story.step("5m", "uncordon: n0").step("10m", """
        create: {apiVersion: batch/v1, kind: Job, metadata: {name: large, labels: {kai.scheduler/queue: a, priorityClassName: next}},
          spec: {template: {spec: {schedulerName: berth, priorityClassName: urgent, restartPolicy: Never,
            containers: [{name: c, image: i, resources: {limits: {nvidia.com/gpu: 8}}}]}}}}""");

    assertThat(GpuOutcome.of(story, "20m", folder).starts("large")).hasSize(starts);
  }
}
