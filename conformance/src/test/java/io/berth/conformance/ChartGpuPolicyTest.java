package io.berth.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueResource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chart's policy sends a pod to Berth for exactly the extended resources that queues charge as GPUs. */
@Tag("queues")
@Tag("devices")
final class ChartGpuPolicyTest {
  /** Returns a variable of the policy, which is a sum of CEL strings. */
  private static Pattern patternOfPolicy(String name) throws IOException {
    String policy = Files.readString(Path.of("../charts/berth/files/queue-scheduler.yaml"));
    assertThat(policy).contains("name.matches(variables.gpuNames) || name in variables.extraResources",
        "|| (name.matches(variables.gpuModels) && !name.matches(variables.partsOfGpus))");
    String variable = policy.split("- name: " + name, -1)[1].split("\n  - ", -1)[0];
    return Pattern.compile(Pattern.compile("'(.*)'").matcher(variable).results().map(text -> text.group(1)).collect(Collectors.joining()));
  }

  private static List<String> defaultExtraResourcesOfPolicy() throws IOException {
    String list = Files.readString(Path.of("../charts/berth/templates/queue-policy.yaml")).lines()
        .filter(line -> line.contains("$known := list")).findFirst().orElseThrow();
    return Pattern.compile("\"(.*?)\"").matcher(list).results().map(text -> text.group(1)).toList();
  }

  private static boolean isInPolicy(String resource) throws IOException {
    return patternOfPolicy("gpuNames").matcher(resource).find() || defaultExtraResourcesOfPolicy().contains(resource)
        || (patternOfPolicy("gpuModels").matcher(resource).find() && !patternOfPolicy("partsOfGpus").matcher(resource).find());
  }

  @Test
  void thePolicyKnowsTheSameAcceleratorsAsTheQueues() throws IOException {
    assertThat(defaultExtraResourcesOfPolicy())
        .containsExactlyInAnyOrderElementsOf(GpuNames.USUAL.extra().stream().filter(name -> name.contains("/")).toList());
  }

  @ParameterizedTest
  @CsvSource({"nvidia.com/gpu, true", "amd.com/gpu, true", "example.com/gpu, true", "nvidia.com/gpu.shared, true", "nvidia.com/pgpu, true",
    "nvidia.com/mig-3g.20gb, true", "nvidia.com/mig-1g.5gb.shared, true", "nvidia.com/mig-1c.3g.20gb, true", "gpu.intel.com/i915, true",
    "gpu.intel.com/xe, true", "amd.com/cpx_nps4, true", "amd.com/spx_nps1, true", "amd.com/gpu_vf, true", "openb/gpu-milli, true",
    "nvidia.com/gpumem, false", "nvidia.com/gpucores, false", "volcano.sh/vgpu-memory, false", "gpu.intel.com/millicores, false",
    "gpu.intel.com/xe_monitoring, false", "gpu.intel.com/memory.max, false", "google.com/tpu, true", "nvidia.com/hostdev, false",
    "nvidia.com/a100, true", "nvidia.com/TU104GL_Tesla_T4, true", "amd.com/mi300x, true", "nvidia.com/a100-memory, false",
    "nvidia.com/GH100_H100_NVSwitch, false", "aws.amazon.com/neuron, true", "aws.amazon.com/neuroncore, false"})
  void thePolicyAndTheQueuesAgree(String resource, boolean isGpu) throws IOException {
    QueueAmounts one = QueueAmounts.of(Resources.builder().add(ResourceName.of(resource), 1).build());

    assertThat(one.get(QueueResource.GPU).signum() > 0).as("charged").isEqualTo(isGpu);
    assertThat(isInPolicy(resource)).as("in the policy").isEqualTo(isGpu);
  }
}
