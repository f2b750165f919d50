package io.berth.benchmarks.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.testkit.internal.Sweep;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short share of {@code benchmarks/opsche-solvers product} and {@code benchmarks/plans-by-hand}. */
class PlanBenchmarksTest {
  private static final Path FOLDER = Path.of("plan-instances");

  private final ByteArrayOutputStream text = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);

  @Test
  void eachClusterHasAReferenceThatIsProvenOrHadItsMinute() throws IOException {
    var comparison = new PlanComparison(FOLDER);
    assertThat(comparison.references()).extracting(ReferenceModel.Result::instance)
        .hasSize(40)
        .containsExactlyElementsOf(comparison.clusters().stream().map(Cluster::name).toList());
    assertThat(comparison.references()).allMatch(each -> each.value() == each.bound() || each.cpuMillis() >= 60_000);
    assertThat(comparison.clusters()).contains(ClusterGenerator.mixed(0, 20, false));
  }

  @Tag("slow")
  @Test
  void theDefaultSearchKeepsUpWithCpSatOnPodsOfEightGpus() throws IOException {
    assertThat(new PlanComparison(FOLDER).compare("-place-30", out)).as("%s", text).isTrue();
  }

  @Tag("slow")
  @Test
  void thePrintedCommandsComeTrueUnderOtherSchedulers() throws IOException {
    assertThat(new ByHandCheck(FOLDER, out).run(1, Sweep.share(10))).as("%s", text).isTrue();
  }

  @Tag("slow")
  @Test
  void commandsThatLackAStepFailTheCheck() throws IOException {
    var node = new Cluster.Node(4000, 1024, 0, 0);
    var small = workload(1000, List.of(new Cluster.Pod(0, List.of()), new Cluster.Pod(1, List.of())));
    for (boolean frees : List.of(true, false)) {
      List<Cluster.Workload> workloads = frees ? List.of(small) : List.of(small, workload(4000, List.of(Cluster.Pod.PENDING)));
      var cluster = new Cluster("two nodes", frees, false, List.of(node, node), workloads);
      String manifests = Manifests.of(cluster);
      String commands = BerthCommand.run(List.of("plan", manifests, "--fewest-nodes=" + frees, "-o", "kubectl"));
      assertThat(ByHandCheck.simulate(cluster, manifests, commands, Map.of())).isEmpty();
      String broken = commands.replaceAll(frees ? "(?m)^kubectl cordon.*" : "(?m)^kubectl uncordon.*", "");
      assertThat(ByHandCheck.simulate(cluster, manifests, broken, Map.of()))
          .anyMatch(fault -> fault.matches(".*(is not empty|0 pods of w1 run)"));
    }
  }

  @Tag("slow")
  @Test
  void aSchedulersConfigurationCanNameCpSat() throws IOException {
    String config = """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles:
        - plugins: {multiPoint: {enabled: [{name: OPSche}]}}
          pluginConfig: [{name: OPSche, args: {solver: %s, solverTimeout: 1m}}]
        """;
    String cluster = Manifests.of(new Cluster("one for two", false, false, List.of(new Cluster.Node(4000, 1024, 0, 0)), List.of(
        workload(4000, List.of(new Cluster.Pod(0, List.of()))), workload(2000, List.of(Cluster.Pod.PENDING, Cluster.Pod.PENDING)))));
    assertThat(BerthCommand.run(List.of("simulate", cluster, "--config", config.formatted("cpsat")))).contains("evict default/w0-0");
    assertThat(BerthCommand.run(List.of("simulate", cluster, "--config", config.formatted("thorough")))).doesNotContain("default/w0-0");
  }

  private static Cluster.Workload workload(int cpu, List<Cluster.Pod> pods) {
    return new Cluster.Workload(new Cluster.Size(cpu, 1, 0, 0), Cluster.NONE, false, Cluster.NONE, false, pods);
  }
}
