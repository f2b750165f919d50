package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.scenario.Scenario;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class GpuReserveScenarioTest {
  @Test
  void aPodWithoutGpusWaitsUntilTheNodeLeavesThePool() {
    Scenario.withNodes(node("n1").cpu("4").label("pool", "gpu"))
        .using("GpuReserve", handle -> new GpuReserve())
        .arrives(pod("web").cpu("1"))
        .then(stage -> assertThat(stage.pod("web")).isPendingBecause("reserved for GPU pods"))
        .when("the label is removed", stage -> stage.changeNode("n1", n -> n.editMetadata().removeFromLabels("pool").endMetadata()))
        .after(Duration.ofSeconds(1))
        .then(stage -> assertThat(stage.pod("web")).isOn("n1"))
        .run();
  }
}
