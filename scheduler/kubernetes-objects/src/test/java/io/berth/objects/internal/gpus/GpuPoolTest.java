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
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
    Map<String, BigInteger> consumed = part.consumedBy(GpuPart.amounts(requests));
    return consumed == null ? null : part.charge(consumed);
  }

  private static DeviceCapacity withDefault(String amount, String taken) {
    return capacity(amount).edit().withNewRequestPolicy().withDefault(new Quantity(taken)).endRequestPolicy().build();
  }

  private static DeviceBuilder ofType(String name, String type) {
    return device(name).addToAttributes("type", new DeviceAttributeBuilder().withString(type).build());
  }

  /** Returns the drivers that are reported for two devices which each take one of a counter. */
  private static List<String> hidingChips(String type, String counter, String total) {
    Device[] devices = Stream.of("a", "b").map(name -> ofType(name, type).addNewConsumesCounter().withCounterSet("set")
        .addToCounters(counter, new Counter(new Quantity("1"))).endConsumesCounter().build()).toArray(Device[]::new);
    var supply = new GpuSupply();
    supply.setSlice("devices", slice(devices).build());
    assertThat(supply.driversHidingChips()).as("before the counters are known").isEmpty();
    supply.setSlice("counters",
        slice().addNewSharedCounter().withName("set").addToCounters(counter, new Counter(new Quantity(total))).endSharedCounter().build());
    List<String> drivers = supply.driversHidingChips();
    supply.setSlice("devices", null);
    assertThat(supply.driversHidingChips()).as("without the devices").isEmpty();
    return drivers;
  }

  private static BigDecimal chargeForAllOf(GpuPool pool, String device) {
    return requireNonNull(pool.part(device)).charge(Map.of());
  }

  @Test
  void aShareCostsTheMeanOfItsFractionsAndAtLeastItsMemory() {
    GpuPart gpu = shareable(Map.of("memory", capacity("80Gi"), "cores", capacity("100")));

    assertThat(charge(gpu, Map.of("memory", new Quantity("20Gi"), "cores", new Quantity("15")))).isEqualByComparingTo("0.25");
    assertThat(charge(gpu, Map.of("memory", new Quantity("20Gi"), "cores", new Quantity("55")))).isEqualByComparingTo("0.4");
    assertThat(charge(gpu, Map.of("memory", new Quantity("81Gi")))).as("more than the device has").isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "gpu.nvidia.com/memory", "gpuMemory", "vram", "memoryMiB", "memory_bytes", "memorySizeInGB"})
  void optionalMemoryIsChargedButTakesNoRoomFromOtherShares(String memory) {
    GpuPart gpu = shareable(Map.of("shares", withDefault("4", "1"), memory, withDefault("80Gi", "0")));
    Map<String, Quantity> large = Map.of(memory, new Quantity("60Gi"));

    assertThat(charge(gpu, Map.of())).isEqualByComparingTo("0.25");
    assertThat(charge(gpu, Map.of(memory, new Quantity("1Gi")))).isEqualByComparingTo("0.25");
    assertThat(charge(gpu, large)).isEqualByComparingTo("0.75");
    assertThat(gpu.held(requireNonNull(gpu.consumedBy(GpuPart.amounts(large)))).roundedDown()).isEqualByComparingTo("0.25");
  }

  @Test
  void theBandwidthOfMemoryIsNoMemory() {
    GpuPart gpu = shareable(Map.of("shares", withDefault("4", "1"), "memoryBandwidth", withDefault("100", "0")));

    assertThat(charge(gpu, Map.of("memoryBandwidth", new Quantity("100")))).isEqualByComparingTo("0.25");
  }

  @Test
  void enginesThatNoClaimTakesDoNotLowerTheChargeForMemory() {
    GpuPart gpu =
        shareable(Map.of("memory", withDefault("80Gi", "0"), "decoders", withDefault("5", "0"), "encoders", withDefault("1", "0")));

    assertThat(charge(gpu, Map.of("memory", new Quantity("60Gi")))).isEqualByComparingTo("0.75");
  }

  @Test
  void aDeviceForAdministrationIsNoGpuButOneOfAnUnknownTypeIs() {
    var pool = new GpuPool(
        List.of(slice(ofType("gpu-0", "gpu").build(), ofType("gpu-1", "new").build(), ofType("admin", "admin").build()).build()));

    assertThat(pool.gpusByNode()).containsOnly(entry("n1", 2));
    assertThat(chargeForAllOf(pool, "admin")).isZero();
  }

  @ParameterizedTest
  @CsvSource({"chip, tray-0, 2, true", "gpu, memory, 2, true", "chip, tray-0, 1, false", "mig, cores, 2, false", "part, memory, 2, false"})
  void aCounterSetMayHideChipsIfTwoDevicesFitThatAreNoPartitions(String type, String counter, String total, boolean reported) {
    assertThat(hidingChips(type, counter, total)).isEqualTo(reported ? List.of(DRIVER) : List.of());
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
