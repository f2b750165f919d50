package io.berth.benchmarks.packing;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.benchmarks.packing.Arrivals.Arrival;
import io.berth.dynamicresources.GpuPacking;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.simulator.trace.OpenbTrace;
import io.berth.simulator.trace.WorkloadTrace;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class PackingRunTest {
  private static final int GPUS = 10;

  @TempDir private Path folder;

  /** Three shares of 0.3 fit a GPU, so 90 % is the most that can be allocated. */
  @ParameterizedTest
  @ValueSource(ints = {2, 100})
  void aListIsCutOrExtendedToTheDemandAndFillsTheGpus(int pods) throws IOException {
    Path nodeList = Files.writeString(folder.resolve("n.csv"), "sn,cpu_milli,memory_mib,gpu,model\na,64000,1000,8,T4\nb,64000,1000,2,T4");
    Path podList = Files.writeString(folder.resolve("p.csv"), IntStream.range(0, pods).mapToObj(i -> "p" + i + ",100,1,1,300")
        .collect(Collectors.joining("\n", "name,cpu_milli,memory_mib,num_gpu,gpu_milli\n", "")));
    WorkloadTrace trace = OpenbTrace.read(nodeList, podList, OpenbTrace.Gpus.DEVICES, problem -> {}).orElseThrow();
    List<HasMetadata> objects = new ArrayList<>(trace.devices());
    objects.addAll(trace.nodes());
    Profile packing = DefaultProfile.builder(Profile.DEFAULT_SCHEDULER_NAME).enable(GpuPacking.NAME, GpuPacking.factory()).build();

    List<Arrival> arrivals = Arrivals.of(trace.workloads(), GPUS, 1);
    Run run = Run.of(packing, objects, GPUS, arrivals, 1);

    assertThat(arrivals).hasSize(43); // 12.9 of the 13 GPUs that are 130 %
    assertThat(run.allocatedPercent().get(60)).isEqualTo(60.0);
    assertThat(run.finalPercent()).isEqualTo(90.0);
  }
}
