package io.berth.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.testkit.internal.Sweep;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class SchedulingBenchmarkTest {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private int run(String... args) throws InterruptedException {
    return SchedulingBenchmark.run(
        args, new PrintStream(out, true, StandardCharsets.UTF_8), new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  static List<Workload> workloads() {
    return Sweep.share(Workloads.generated());
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("workloads")
  void bindsEveryPodOfEachWorkloadAndPrintsOneLine(Workload workload) throws InterruptedException {
    assertThat(run(workload.toString(), "--nodes", "60", "--pods", "20", "--warmups", "0")).isZero();

    List<String> lines = out.toString(StandardCharsets.UTF_8).lines().toList();
    assertThat(lines).hasSize(1);
    JsonNode line = new JsonMapper().readTree(lines.get(0));
    List<String> ofBacklog =
        List.of("cyclesPerPodOfRuns", "arrivalSeconds", "arrivalCyclesPerPod", "arrivalCpuMicrosPerPod", "arrivalKibPerPod");
    assertThat(line.propertyNames()).filteredOn(ofBacklog::contains).isEqualTo(workload.hasBacklog() ? ofBacklog : List.of());
    assertThat(line.propertyNames())
        .filteredOn(name -> !ofBacklog.contains(name))
        .containsExactly(
            "workload",
            "nodes",
            "pods",
            "bound",
            "seconds",
            "podsPerSecond",
            "coldPodsPerSecond",
            "cyclesPerPod",
            "cpuMicrosPerPod",
            "processCpuMicrosPerPod",
            "kibPerPod",
            "p50Micros",
            "p99Micros",
            "heapMiB",
            "warmups",
            "rates");
    assertThat(line.get("workload").asString()).isEqualTo(workload.toString());
    assertThat(line.get("nodes").asInt()).isEqualTo(60);
    assertThat(line.get("pods").asInt()).isEqualTo(20);
    assertThat(line.get("bound").asInt()).isEqualTo(20);
    assertThat(line.get("podsPerSecond").asDouble()).isPositive();
    assertThat(line.get("coldPodsPerSecond").asDouble()).isPositive();
    assertThat(line.get("p50Micros").asDouble()).isPositive();
    assertThat(line.get("p99Micros").asDouble()).isGreaterThanOrEqualTo(line.get("p50Micros").asDouble());
    assertThat(line.get("kibPerPod").asDouble()).isPositive();
    assertThat(line.get("heapMiB").asInt()).isPositive();
  }

  @Tag("slow")
  @Test
  void comparesTheOthersWithTheFirstInTheSameRun() throws InterruptedException {
    assertThat(run("basic", "basic:DRAPreemption=true,DRAListTypeAttributes=false", "dra-preempt", "--nodes", "20", "--pods", "30",
        "--warmups", "0", "--runs", "2")).isZero();

    List<JsonNode> lines = out.toString(StandardCharsets.UTF_8).lines().map(line -> new JsonMapper().readTree(line)).toList();
    assertThat(lines)
        .extracting(line -> line.get("workload").asString())
        .containsExactly("basic", "basic:DRAPreemption=true,DRAListTypeAttributes=false", "dra-preempt");
    assertThat(lines.get(0).propertyNames()).contains("coldPodsPerSecond").doesNotContain("ratio", "cpuRatio");
    assertThat(lines.subList(1, 3)).allSatisfy(line -> {
      assertThat(line.propertyNames()).doesNotContain("coldPodsPerSecond");
      assertThat(line.get("ratio").asDouble()).isPositive();
      assertThat(line.get("cpuRatio").asDouble()).isPositive();
    });
  }

  @Test
  void aWorkloadHasTheGatesThatItNeedsAndThoseOfTheCommandLine() {
    assertThat(Contender.of("dra-preempt", null).allGates().enabled(FeatureGates.DRA_PREEMPTION)).isTrue();
    assertThat(Contender.of("preempt", null).allGates().enabled(FeatureGates.DRA_PREEMPTION)).isFalse();
    assertThat(Contender.of("preempt:DRAPreemption=true", null).allGates().enabled(FeatureGates.DRA_PREEMPTION)).isTrue();
    assertThat(Contender.of("dra-preempt:AllBeta=false", null).allGates().enabled(FeatureGates.DRA_LIST_TYPE_ATTRIBUTES)).isFalse();
  }

  @Tag("slow")
  @Test
  void endsByItselfWhenPodsCannotBeBound() throws InterruptedException {
    // One node, and a hundred applications of which a node takes one pod each.
    Contender contender = Contender.of("antiaffinity", null);
    RunResult result = new BenchmarkRun(contender, contender.workload().input(1, 101), Duration.ofMillis(300)).run();

    assertThat(result.bound()).isEqualTo(100);
  }

  @Test
  void unknownWorkloadsAndOptionsAreToldWithTheKnownOnes() throws InterruptedException {
    assertThat(run("tiny")).isEqualTo(2);
    assertThat(run("basic", "--speed", "9")).isEqualTo(2);
    assertThat(run("basic", "--nodes", "many")).isEqualTo(2);
    assertThat(run()).isEqualTo(2);
    assertThat(run("basic", "preempt:DRAPreemption")).isEqualTo(2);

    assertThat(out.size()).isZero();
    assertThat(err.toString(StandardCharsets.UTF_8).lines())
        .containsExactly(
            "benchmarks/run: unknown workload tiny; known: " + Workloads.names(),
            "benchmarks/run: unknown option --speed; known: nodes, pods, warmups, runs, openb",
            "benchmarks/run: --nodes needs a number from 1, not many",
            "benchmarks/run: name a workload: " + Workloads.names(),
            "benchmarks/run: missing bool value for DRAPreemption; write DRAPreemption=true or DRAPreemption=false");
  }

  static List<String> withOtherPluginsOrChurn() {
    return Sweep.share(List.of("queues", "own-plugin", "churn", "unschedulable"));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("withOtherPluginsOrChurn")
  void bindsEveryPodWithOtherPluginsAndUnderChurn(String name) throws InterruptedException {
    assertThat(run(name, "--nodes", "20", "--pods", "600", "--warmups", "1")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("\"workload\":\"" + name + "\"", "\"bound\":600", "\"warmups\":1");
  }

  /** The benchmark's nodes have just joined, so queues ask after each pod whether a gang should keep them. */
  @Tag("slow")
  @Test
  void aPodInAQueueAllocatesLittleMoreAmongTenTimesTheNewNodes() throws InterruptedException {
    assertThat(kibPerPodInQueues(500)).isLessThan(2 * kibPerPodInQueues(50));
  }

  private double kibPerPodInQueues(int nodes) throws InterruptedException {
    out.reset();
    assertThat(run("queues", "--nodes", "" + nodes, "--pods", "500", "--warmups", "1")).isZero();
    return new JsonMapper().readTree(out.toString(StandardCharsets.UTF_8)).get("kibPerPod").asDouble();
  }

  static List<String> backlogs() {
    return Sweep.share(List.of("backlog-gpu-cluster", "gang-backlog-gpu-cluster", "backlog", "gang-backlog"));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("backlogs")
  void aFullClusterBindsAsManyPodsAsEnd(String name) throws InterruptedException {
    assertThat(run(name, "--nodes", "50", "--pods", "12", "--warmups", "0")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("\"pods\":12,\"bound\":12")
        .contains("\"arrivalCyclesPerPod\":" + (name.startsWith("gang") ? "0.25," : "1.0,"));
    assertThat(run(name, "--nodes", "50", "--pods", "304")).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("at most 300 on 50 nodes");
  }

  @Tag("slow")
  @Test
  void aPacedBacklogIsComparedWithOneOfTwiceTheWaitingPods() throws Exception {
    PacedBenchmark.run(new String[] {"--nodes", "50", "--pods", "3", "--warmups", "1"}, new PrintStream(out, true, StandardCharsets.UTF_8));
    assertThat(out.toString(StandardCharsets.UTF_8).lines()).satisfiesExactly(
        line -> assertThat(line).startsWith("{\"workload\":\"paced\",\"pods\":3,").endsWith("\"kibRatio\":1.0}"),
        line -> assertThat(line).contains("twice the waiting pods").doesNotContain("\"kibPerPod\":0,"));
  }

  @Tag("slow")
  @Test
  void aRunOfATraceEndsWhenEachPodIsBoundOrUnschedulable(@TempDir Path trace) throws Exception {
    Files.writeString(trace.resolve("openb_node_list.csv"), "sn,cpu_milli,memory_mib,gpu,model\nn,8000,8192,1,T4\n");
    Files.writeString(
        trace.resolve("openb_pod_list.csv"),
        """
        name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,creation_time,deletion_time
        a,1000,1024,1,600,,0,9
        b,1000,1024,1,600,,1,9
        c,1000,1024,1,400,,2,9
        """);

    assertThat(run("openb", "--openb", trace.toString(), "--warmups", "0")).isZero();
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("\"nodes\":1,\"pods\":3,\"bound\":2");
    assertThat(run("openb", "--openb", trace.toString(), "--pods", "4")).isEqualTo(2);
    assertThat(run("openb")).isEqualTo(2);
    assertThat(err.toString(StandardCharsets.UTF_8)).contains("the trace has only 3 pods", "openb needs --openb DIR");
  }
}
