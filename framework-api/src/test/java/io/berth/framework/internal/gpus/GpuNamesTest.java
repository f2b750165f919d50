package io.berth.framework.internal.gpus;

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
    "google.com/tpu, 0",
    "cpu, 0"})
  void aUnitOfAResourceCountsByItsName(String resource, BigDecimal gpus) {
    assertThat(GpuNames.USUAL.perUnit(ResourceName.of(resource))).isEqualByComparingTo(gpus);
  }

  @Test
  void otherResourcesAndDriversCountOnceTheyAreNamed() {
    ArgsReader args = ArgsReader.of("Args", Map.of("extraResources", List.of("google.com/tpu", "tpu.google.com")));
    GpuNames named = GpuNames.read(args);
    Resources requests = Resources.builder().add(ResourceName.of("google.com/tpu"), 4).add(ResourceName.of("nvidia.com/gpu"), 1).build();

    assertThat(GpuNames.USUAL.count(requests)).isEqualByComparingTo("1");
    assertThat(GpuNames.USUAL.isUncountedAccelerator("tpu.google.com")).isTrue();
    assertThat(named.count(requests)).isEqualByComparingTo("5");
    assertThat(named.isUncountedAccelerator("tpu.google.com")).isFalse();
  }

  @Test
  void aNativeResourceCannotBeNamedAsAGpu() {
    ArgsReader args = ArgsReader.of("Args", Map.of("extraResources", List.of("cpu")));

    GpuNames.read(args);

    assertThatThrownBy(args::finish).hasMessageContaining("extraResources[0]").hasMessageContaining("is not an extended resource");
  }
}
