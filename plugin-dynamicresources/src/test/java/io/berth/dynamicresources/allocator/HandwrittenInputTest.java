package io.berth.dynamicresources.allocator;

import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.cel.CelCompiler;
import io.berth.dynamicresources.cel.CelFeatures;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.dynamicresources.slices.Features;
import io.berth.framework.Cancellation;
import io.berth.framework.internal.LikelyMistakes;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Claims and slices that no API server has defaulted or validated. */
final class HandwrittenInputTest {
  private final Allocator allocator =
      new Allocator(Features.ALL, Map.of("gpu", deviceClass("gpu"))::get, new CelCompiler(CelFeatures.STORED), () -> "share");

  private AllocationOutcome allocate(DeviceRequest request) {
    ResourceClaim claim = claim("c", "gpu", 1);
    claim.getSpec().getDevices().setRequests(List.of(request));
    return allocator.allocate(DevicePools.of(Features.ALL, List.of(slice("n1", "gpu-0", "gpu-1", "gpu-2"))), AllocatedState.empty(),
        node("n1").info(), List.of(allocator.parse(claim)), Cancellation.NEVER);
  }

  private static DeviceRequest exactly(@Nullable String mode, @Nullable Long count) {
    return new DeviceRequestBuilder().withName("r").withNewExactly().withDeviceClassName("gpu").withAllocationMode(mode).withCount(count)
        .endExactly().build();
  }

  @ParameterizedTest
  @CsvSource({"ExactCount,,1", ",,1", ",2,2", "All,,3"})
  void aRequestAndAnAlternativeGetTheApiServersDefaults(@Nullable String mode, @Nullable Long count, int devices) {
    DeviceRequest alternative = new DeviceRequestBuilder().withName("r").addNewFirstAvailable().withName("first")
        .withDeviceClassName("gpu").withAllocationMode(mode).withCount(count).endFirstAvailable().build();

    assertThat(List.of(exactly(mode, count), alternative)).allSatisfy(request -> assertThat(allocate(request))
        .isInstanceOfSatisfying(Allocated.class, allocated -> assertThat(allocated.deviceCount()).isEqualTo(devices)));
  }

  @Test
  void aCountOfZeroGetsNoDeviceAndAWarning() {
    List<String> warnings = new ArrayList<>();
    LikelyMistakes.inInput().reportTo(warnings::add);

    assertThat(allocate(exactly("ExactCount", 0L)))
        .isInstanceOfSatisfying(Allocated.class, allocated -> assertThat(allocated.deviceCount()).isZero());
    assertThat(warnings).singleElement().asString().contains("the count 0");
  }

  @Test
  void aNegativeCountAndAnUnknownModeFail() {
    assertThat(allocate(exactly("ExactCount", -1L))).asString().contains("the count -1 is negative");
    assertThat(allocate(exactly("Exact", 1L))).asString().contains("unsupported count mode Exact");
  }

  @Test
  void twoSlicesOfOneNameGetAWarning() {
    List<String> warnings = new ArrayList<>();
    LikelyMistakes.inInput().reportTo(warnings::add);

    DevicePools.of(Features.ALL, List.of(slice("n1", "gpu-0"), slice("n2", "gpu-0"), slice("n1", "gpu-1")));

    assertThat(warnings).singleElement().asString().contains("two slices are named n1-slice");
  }
}
