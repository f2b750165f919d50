package io.berth.dynamicresources.scenarios;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.GpuPacking;
import io.berth.framework.cluster.ResourceKind;
import io.berth.scenario.Outcome;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes that GpuPacking chooses for pods that ask a device plugin for GPUs. Each node has 64 CPUs and 512 GiB. */
class NodePackingScenarioTest {
  private static final String GPU = "nvidia.com/gpu";

  private static NodeFixture nodeWithGpus(String name, int gpus) {
    return node(name).hostname().cpu("64").memory("512Gi").pods(110).resource(GPU, "" + gpus);
  }

  private static PodFixture podWithGpus(String name, int gpus) {
    return pod(name).res(GPU, "" + gpus);
  }

  private static PodFixture[] replicas(int count, Function<String, PodFixture> replica) {
    return IntStream.range(0, count).mapToObj(i -> replica.apply("replica-" + i)).toArray(PodFixture[]::new);
  }

  private static Scenario packing(NodeFixture... nodes) {
    return Scenario.withNodes(nodes).strict().inThisOrderOnly().using(GpuPacking.NAME, GpuPacking.factory());
  }

  private static List<String> nodesOfAllPods(Stage stage) {
    return stage.cluster().list(ResourceKind.PODS).stream().map(pod -> pod.getSpec().getNodeName()).toList();
  }

  @ParameterizedTest(name = "{0} pods of {1} GPUs and {2} CPUs")
  @CsvSource({"4, 3, 0", "8, 1, 16"})
  void anUnavoidableRemainderDoesNotSendAPodToAnEmptyNode(int pods, int gpus, String cpus) {
    packing(nodeWithGpus("n0", 8), nodeWithGpus("n1", 8), nodeWithGpus("n2", 8), nodeWithGpus("n3", 8))
        .arrives(replicas(pods, name -> podWithGpus(name, gpus).cpu(cpus)))
        .then(stage -> assertThat(Set.copyOf(nodesOfAllPods(stage))).hasSize(2))
        .run();
  }

  @Test
  void podsWithoutGpusPreferNodesWithoutGpusAndSpreadOverThem() {
    packing(nodeWithGpus("n0", 8), nodeWithGpus("n1", 8), nodeWithGpus("cpu-a", 0), nodeWithGpus("cpu-b", 0))
        .arrives(replicas(6, name -> pod(name).cpu("8")))
        .then(stage -> assertThat(nodesOfAllPods(stage)).containsExactlyInAnyOrder("cpu-a", "cpu-a", "cpu-a", "cpu-b", "cpu-b", "cpu-b"))
        .run();
  }

  @ParameterizedTest
  @CsvSource({"cpu, 8, 24, 16", "memory, 64Gi, 192Gi, 128Gi"})
  void aPodWithoutGpusLeavesTheCpuAndMemoryThatFreeGpusNeed(String resource, String perGpu, String taken, String request) {
    Outcome outcome = packing(nodeWithGpus("tight", 4), nodeWithGpus("roomy", 5))
        .running(podWithGpus("typical", 1).request(resource, perGpu).on("tight"), pod("other").request(resource, taken).on("tight"))
        .schedule(pod("new").request(resource, request));

    assertThat(outcome).isOn("roomy");
  }

  @Test
  void shapesThatMayNotUseANodeDoNotCountThere() {
    Outcome outcome = packing(nodeWithGpus("wanted", 2), nodeWithGpus("other", 4))
        .arrives(replicas(2, name -> podWithGpus(name, 1).nodeSelector("kubernetes.io/hostname", "wanted").schedulingGates("later")))
        .schedule(podWithGpus("new", 1));

    assertThat(outcome).isOn("other");
  }
}
