package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.framework.Handle;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.EnqueueContract;
import io.berth.testkit.contract.ScoreContract;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

final class GpuReserveTest {
  private static final String GPU = "nvidia.com/gpu";

  @Test
  void aGpuPodGoesToTheFullerNode() {
    var outcome = Scenario.withNodes(node("empty").cpu("64").resource(GPU, "4"), node("used").cpu("64").resource(GPU, "4"))
        .running(pod("first").cpu("4").request(GPU, "2").on("used"))
        .using(new GpuReserve())
        .schedule(pod("second").cpu("1").request(GPU, "1"));

    assertThat(outcome).isOn("used");
  }

  @Nested
  class Events extends EnqueueContract<GpuReserve> {
    @Override
    protected GpuReserve create(Handle handle) {
      return new GpuReserve();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.request(GPU, "1") : pod;
    }

    @Override
    protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
      return random.nextBoolean() ? node.label("pool", "gpu").resource(GPU, "2") : node;
    }
  }

  @Nested
  class Scores extends ScoreContract<GpuReserve> {
    @Override
    protected GpuReserve create(Handle handle) {
      return new GpuReserve();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.request(GPU, "1") : pod;
    }

    @Override
    protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
      return random.nextBoolean() ? node.label("pool", "gpu").resource(GPU, "2") : node;
    }
  }
}
