package io.berth.dynamicresources.allocator;

import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.cel.CelCompiler;
import io.berth.dynamicresources.cel.CelFeatures;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.dynamicresources.slices.Features;
import io.berth.framework.Cancellation;
import io.berth.testkit.DeviceFixtures;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttributeBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pools remember what selectors say of their devices, and may serve allocators with different compilers. */
class KeptPoolsTest {
  private final DevicePools pools = DevicePools.of(Features.ALL, List.of(DeviceFixtures.slice("n1", gpu(0), gpu(1))));

  private static Device gpu(long numa) {
    return new DeviceBuilder().withName("gpu-" + numa).addToAttributes("numa", new DeviceAttributeBuilder().withInt(numa).build()).build();
  }

  private List<String> devicesFor(int numa) {
    var gpu = DeviceFixtures.deviceClass("gpu");
    var claim = DeviceFixtures.claim("c", "gpu", 1).edit().editSpec().editDevices().editFirstRequest().editExactly()
        .addNewSelector().withNewCel("device.attributes['gpu.example.com'].numa == " + numa).endSelector().endExactly()
        .endRequest().endDevices().endSpec().build();
    var allocator = new Allocator(Features.ALL, name -> gpu, new CelCompiler(CelFeatures.STORED), () -> "share");
    AllocationOutcome outcome =
        allocator.allocate(pools, AllocatedState.empty(), node("n1").info(), List.of(allocator.parse(claim)), Cancellation.NEVER);
    return outcome instanceof Allocated found
        ? found.results().get(0).getDevices().getResults().stream().map(DeviceRequestAllocationResult::getDevice).toList()
        : List.of();
  }

  @Test
  void eachNewCompilerGetsItsOwnSelectorsDevices() {
    assertThat(devicesFor(0)).containsExactly("gpu-0");
    assertThat(devicesFor(1)).containsExactly("gpu-1");
    assertThat(devicesFor(7)).isEmpty();
  }
}
