package io.berth.objects.internal.gpus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.config.ArgsReader;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The resources and drivers that count as GPUs, as the reference for queues lists them. */
class GpuNamesTest {
  @ParameterizedTest(name = "one {0} is {1} GPUs")
  @CsvSource({
    "nvidia.com/gpu, 1",
    "example.com/gpu, 1",
    "nvidia.com/gpu.shared, 1",
    "gpu.intel.com/xe, 1",
    "amd.com/cpx_nps4, 1",
    "example.com/gpu-milli, 0.001",
    "nvidia.com/mig-3g.20gb, 3",
    "nvidia.com/gpumem, 0",
    "nvidia.com/a100, 1",
    "nvidia.com/rdma_h100, 0",
    "nvidia.com/h100_ib0, 0",
    "amd.com/xilinx_v70_gen5x8, 0",
    "nvidia.com/GA102_High_Definition_Audio_Controller, 0",
    "google.com/tpu, 1",
    "aws.amazon.com/neuroncore, 0",
    "cpu, 0"})
  void aUnitOfAResourceCountsByItsName(String resource, BigDecimal gpus) {
    assertThat(GpuNames.USUAL.perUnit(ResourceName.of(resource))).isEqualByComparingTo(gpus);
  }

  @ParameterizedTest
  @CsvSource({"nvidia.com/gpu, gpu.nvidia.com, true", "habana.ai/gaudi, gaudi.intel.com, true",
    "aws.amazon.com/neuron, neuron.aws.com, true",
    "gpu.intel.com/i915, gaudi.intel.com, false"})
  void aResourceAndADriverMayOfferTheSameDevices(String resource, String driver, boolean same) {
    assertThat(GpuNames.USUAL.areOfOneVendor(ResourceName.of(resource), driver)).isEqualTo(same);
  }

  @Test
  void otherResourcesAndDriversCountOnceTheyAreNamed() {
    ArgsReader args = ArgsReader.of("Args", Map.of("extraResources", List.of("example.com/npu", "npu.example.com")));
    GpuNames named = GpuNames.read(args);
    Resources requests = Resources.builder().add(ResourceName.of("example.com/npu"), 4).add(ResourceName.of("nvidia.com/gpu"), 1).build();

    assertThat(GpuNames.USUAL.count(requests)).isEqualByComparingTo("1");
    assertThat(GpuNames.USUAL.isUncountedAccelerator("npu.example.com")).isTrue();
    assertThat(named.count(requests)).isEqualByComparingTo("5");
    assertThat(named.isUncountedAccelerator("npu.example.com")).isFalse();
    assertThat(named.isUncountedAccelerator("tpu.google.com")).as("the list replaces the known accelerators").isTrue();
  }

  @ParameterizedTest
  @CsvSource({"tenstorrent.com, true", "dra.hygon.com, true", "hygon.com/dcunum, true", "hygon.com/dcumem, false", "dra.net, false"})
  void theNameOfAVendorShowsAnUncountedAccelerator(String name, boolean uncounted) {
    assertThat(GpuNames.USUAL.isUncountedAccelerator(name)).isEqualTo(uncounted);
  }

  @Test
  void aNativeResourceCannotBeNamedAsAGpu() {
    ArgsReader args = ArgsReader.of("Args", Map.of("extraResources", List.of("cpu")));

    GpuNames.read(args);

    assertThatThrownBy(args::finish).hasMessageContaining("extraResources[0]").hasMessageContaining("is not an extended resource");
  }
}
