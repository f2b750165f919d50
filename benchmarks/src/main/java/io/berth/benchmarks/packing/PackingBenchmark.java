package io.berth.benchmarks.packing;

import io.berth.benchmarks.packing.Arrivals.Arrival;
import io.berth.dynamicresources.GpuPacking;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.simulator.trace.OpenbTrace;
import io.berth.simulator.trace.WorkloadTrace;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code benchmarks/packing}. Packing runs first, so that it pays for the JVM's warm-up. */
@Command(name = "benchmarks/packing", mixinStandardHelpOptions = true,
    description = "Fills the nodes with GPUs until the pods ask for 130 %% of them. The last line is JSON, with the means of all seeds.")
public final class PackingBenchmark implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "NODES.csv", description = "a node list of the openb trace")
  private Path nodes = Path.of("");

  @Parameters(index = "1", paramLabel = "PODS.csv", description = "a pod list of the openb trace")
  private Path pods = Path.of("");

  @Option(names = "--seeds", description = "the number of runs of each profile (default: 3)")
  private int seeds = 3;

  @Option(names = "--first-seed", description = "the seed of the first run (default: 1)")
  private long firstSeed = 1;

  @Option(names = "--plot", paramLabel = "FILE.svg", description = "draws the idle GPUs against the demand")
  private @Nullable Path plot;

  /** Runs the command. */
  public static void main(String[] args) {
    System.exit(new CommandLine(new PackingBenchmark()).execute(args));
  }

  @Override
  public Integer call() throws IOException {
    WorkloadTrace trace = OpenbTrace.read(nodes, pods, OpenbTrace.Gpus.DEVICES, System.err::println).orElse(null);
    if (trace == null) {
      return 2;
    }
    Map<String, Integer> gpusByNode = new HashMap<>();
    for (HasMetadata object : trace.devices()) {
      if (object instanceof ResourceSlice slice) {
        gpusByNode.put(slice.getSpec().getNodeName(), slice.getSpec().getDevices().size());
      }
    }
    if (seeds < 1 || gpusByNode.isEmpty() || trace.workloads().stream().allMatch(workload -> Arrivals.milliGpus(workload) == 0)) {
      System.err.println("give at least one seed, a node with GPUs and a pod that asks for GPUs");
      return 2;
    }
    long gpus = gpusByNode.values().stream().mapToLong(Integer::longValue).sum();
    List<HasMetadata> objects = new ArrayList<>(trace.devices());
    trace.nodes().stream().filter(node -> gpusByNode.containsKey(node.getMetadata().getName())).forEach(objects::add);
    System.out.printf("%d GPUs on %d nodes%n", gpus, gpusByNode.size());
    compare(trace, objects, gpus);
    return 0;
  }

  private void compare(WorkloadTrace trace, List<HasMetadata> objects, long gpus) throws IOException {
    Profile packing = DefaultProfile.builder(Profile.DEFAULT_SCHEDULER_NAME).enable(GpuPacking.NAME, GpuPacking.factory()).build();
    List<Run> packed = new ArrayList<>();
    List<Run> spread = new ArrayList<>();
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      List<Arrival> arrivals = Arrivals.of(trace.workloads(), gpus, seed);
      packed.add(print(seed, GpuPacking.NAME, Run.of(packing, objects, gpus, arrivals, seed)));
      spread.add(print(seed, "default profile", Run.of(DefaultProfile.profile(), objects, gpus, arrivals, seed)));
    }
    if (plot != null) {
      Files.writeString(plot, IdlePlot.svg(packed, spread));
    }
    System.out.printf(Locale.ROOT, "{%s, \"eightGpuPods\": %.1f, \"cpuTimeRatio\": %.2f, \"defaultProfile\": {%s}}%n", fields(packed),
        mean(packed, Run::eightGpuPods), mean(packed, Run::cpuSeconds) / mean(spread, Run::cpuSeconds), fields(spread));
  }

  private static Run print(long seed, String profile, Run run) {
    System.out.printf(Locale.ROOT, "seed %d, %-16s %.2f %% allocated, %d of %d pods of eight GPUs placed, %.1f s of processor time%n",
        seed, profile + ":", run.finalPercent(), run.eightGpuPodsPlaced(), run.eightGpuPods(), run.cpuSeconds());
    return run;
  }

  private static String fields(List<Run> runs) {
    return String.format(Locale.ROOT, "\"allocatedPercent\": %.2f, \"eightGpuPodsPlaced\": %.1f, \"cpuSeconds\": %.1f",
        mean(runs, Run::finalPercent), mean(runs, Run::eightGpuPodsPlaced), mean(runs, Run::cpuSeconds));
  }

  static double mean(List<Run> runs, ToDoubleFunction<Run> figure) {
    return runs.stream().mapToDouble(figure).average().orElseThrow();
  }
}
