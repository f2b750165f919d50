package io.berth.objects.internal.gpus;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttributeBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacity;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacityBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpecBuilder;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The GPUs behind DRA devices. The numbers are the examples of the reference for queues. */
class GpuPoolTest {
  private static final String DRIVER = "gpu.nvidia.com";

  private static ResourceSliceSpecBuilder slice(Device... devices) {
    return new ResourceSliceSpecBuilder().withDriver(DRIVER).withNodeName("n1").withNewPool(1L, "n1", 1L).withDevices(devices);
  }

  private static DeviceBuilder device(String name) {
    return new DeviceBuilder().withName(name);
  }

  private static DeviceCapacity capacity(String amount) {
    return new DeviceCapacityBuilder().withValue(new Quantity(amount)).build();
  }

  private static Map<String, Counter> counters(String memory, String cores) {
    return Map.of("memory", new Counter(new Quantity(memory)), "cores", new Counter(new Quantity(cores)));
  }

  private static Device partition(String name, String memory, String cores) {
    return device(name).addNewConsumesCounter().withCounterSet("gpu-0").withCounters(counters(memory, cores)).endConsumesCounter().build();
  }

  private static Device fixedPartition(String name, String memory) {
    return device(name).addToAttributes("parentUUID", new DeviceAttributeBuilder().withString("gpu-0").build())
        .addToCapacity("memory", capacity(memory)).build();
  }

  private static GpuPart shareable(Map<String, DeviceCapacity> capacities) {
    Device device = device("gpu-0").withAllowMultipleAllocations(true).withCapacity(capacities).build();
    return requireNonNull(new GpuPool(List.of(slice(device).build())).part("gpu-0"));
  }

  private static @Nullable BigDecimal charge(GpuPart part, Map<String, Quantity> requests) {
    return part.chargeForRequest(GpuPart.amounts(requests));
  }

  private static BigDecimal chargeForAllOf(GpuPool pool, String device) {
    return requireNonNull(pool.part(device)).charge(Map.of());
  }

  @Test
  void aShareCostsTheMeanOfItsFractions() {
    GpuPart gpu = shareable(Map.of("memory", capacity("80Gi"), "cores", capacity("100")));

    assertThat(charge(gpu, Map.of("memory", new Quantity("20Gi"), "cores", new Quantity("15")))).isEqualByComparingTo("0.2");
    assertThat(charge(gpu, Map.of("memory", new Quantity("81Gi")))).as("more than the device has").isNull();
  }

  @Test
  void aCapacityThatAClaimNeedNotTakeIsLeftOut() {
    DeviceCapacity optional = capacity("80Gi").edit().withNewRequestPolicy().withDefault(new Quantity("0")).endRequestPolicy().build();
    GpuPart gpu = shareable(Map.of("shares", capacity("4"), "memory", optional));

    assertThat(charge(gpu, Map.of("shares", new Quantity("1"), "memory", new Quantity("60Gi")))).isEqualByComparingTo("0.25");
  }

  @Test
  void aRequestIsChargedAfterItIsRoundedUpToAValidStep() {
    DeviceCapacity inSteps = capacity("80Gi").edit().withNewRequestPolicy()
        .withNewValidRange().withMin(new Quantity("10Gi")).withStep(new Quantity("10Gi")).endValidRange().endRequestPolicy().build();

    assertThat(charge(shareable(Map.of("memory", inSteps)), Map.of("memory", new Quantity("11Gi")))).isEqualByComparingTo("0.25");
  }

  @Test
  void aCounterSetIsOneGpuOfWhichAPartitionCostsItsMeanFraction() {
    var pool = new GpuPool(List.of(
        slice().addNewSharedCounter().withName("gpu-0").withCounters(counters("80Gi", "100")).endSharedCounter().build(),
        slice(partition("small", "20Gi", "15"), partition("half", "40Gi", "50"), partition("whole", "80Gi", "100")).build()));

    assertThat(pool.gpusByNode()).containsOnly(entry("n1", 1));
    assertThat(chargeForAllOf(pool, "small")).isEqualByComparingTo("0.2");
    assertThat(chargeForAllOf(pool, "whole")).isEqualByComparingTo("1");
  }

  @Test
  void fixedPartitionsOfOneParentDivideAGpuByTheirMemory() {
    var pool = new GpuPool(List.of(slice(fixedPartition("quarter", "10Gi"), fixedPartition("rest", "30Gi")).build()));

    assertThat(pool.gpusByNode()).containsOnly(entry("n1", 1));
    assertThat(chargeForAllOf(pool, "quarter")).isEqualByComparingTo("0.25");
  }

  @Test
  void whereAVendorsDevicePluginAndDriverBothPublishGpusTheLargerNumberCounts() {
    var supply = new GpuSupply();
    supply.setNode("n1", Resources.builder().add(ResourceName.of("nvidia.com/gpu"), 1).add(ResourceName.of("amd.com/gpu"), 4).build());

    supply.setSlice("gpus", slice(device("gpu-0").build(), device("gpu-1").build()).build());
    assertThat(supply.on("n1")).as("two of NVIDIA and four of AMD").isEqualByComparingTo("6");

    supply.setSlice("gpus", null);
    assertThat(supply.on("n1")).isEqualByComparingTo("5");
  }

  @Test
  void theDevicesOfAnotherDriverAreGpusOnlyIfItIsNamed() {
    var supply = new GpuSupply();
    supply.setSlice("npus", slice(device("npu-0").build()).withDriver("npu.example.com").build());
    assertThat(supply.on("n1")).isZero();

    supply.setNames(new GpuNames(Set.of("npu.example.com")));

    assertThat(supply.on("n1")).isEqualByComparingTo("1");
  }
}
