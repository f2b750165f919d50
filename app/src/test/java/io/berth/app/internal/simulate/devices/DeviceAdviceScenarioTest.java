package io.berth.app.internal.simulate.devices;

import static io.berth.app.internal.simulate.GpuInput.DRIVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.GpuInput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The reasons that a pod gets when it finds no devices. */
@Tag("queues")
@Tag("waiting")
final class DeviceAdviceScenarioTest {
  private static GpuInput oneGpu() {
    return new GpuInput().deviceClass(DRIVER, "").deviceNode("n0", DRIVER, 1, "")
        .add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 90}");
  }

  @ParameterizedTest
  @CsvSource({"'', 'priorityClassName: high', true", "'', '', false", "'count: 2', 'priorityClassName: high', false"})
  void theGateIsNamedOnlyIfAPreemptionWouldFreeTheDevices(String request, String spec, boolean named) {
    String out = oneGpu().holding("batch", "n0", "d0", "", "").claiming("urgent", request, spec).run("--explain=urgent").out();

    assertThat(out).contains("cannot allocate all claims");
    assertThat(out.contains("DRAPreemption")).as(out).isEqualTo(named);
  }

  @ParameterizedTest
  @CsvSource({"0, 1, true", "1, 0, false"})
  void theGateIsNamedIfAReclaimWouldFreeTheDevices(int holdersQuota, int askersQuota, boolean named) {
    GpuInput input = oneGpu().queue("a", "limit: -1, quota: " + holdersQuota).queue("b", "limit: -1, quota: " + askersQuota)
        .holding("a-0", "n0", "d0", "", "").claiming("b-0", "", "");
    String out = input.run("--config=" + GpuInput.GPU_CLUSTER, "--feature-gates=DRAPreemption=false", "--explain=b-0").out();

    assertThat(out.contains("DRAPreemption")).as(out).isEqualTo(named);
  }

  @Test
  void anImpossibleClaimForManyPartitionsIsRefused() {
    GpuInput input = new GpuInput().deviceClass(DRIVER, "").node("n0", "").partitions("n0", DRIVER, 4, 7).claiming("p", "count: 29", "");

    assertThat(input.run().out()).contains("cannot allocate all claims").doesNotContain("timed out");
  }
}
