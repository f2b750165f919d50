package io.berth.app.internal.simulate.questions;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Sample;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes that {@code --nodes-needed} adds do not have the faults of the node that they copy. */
class CopiedNodeTest {

  @ParameterizedTest
  @CsvSource({"nvidia.com/gpu, 7, 1 more node", "amd.com/gpu, 0, 1 more node", "cpu, 7, Nodes like n1 would take no"})
  void aNewNodeHasAllItsDevicesButKeepsItsReservedCpus(String resource, int allocatable, String answer) {
    Sample cluster = new Sample()
        .add("{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {capacity: {%s: 8}, allocatable: {%1$s: %2$d, pods: 9}}}"
            .formatted(resource, allocatable))
        .add("{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: x, resources: {limits: {%s: 8}}}]}}"
            .formatted(resource));

    assertThat(cluster.simulate("--nodes-needed=n1").out()).startsWith(answer).doesNotContain("Guessed");
  }

  @ParameterizedTest
  @CsvSource({"a, x.io/hot, true", "ab, gpu.nvidia.com/xid, true", "ab, gpu.nvidia.com/gpu-lost, true", "ab, x.io/default-pool, false"})
  void aNewNodeKeepsOnlyATaintThatAllDevicesHaveAndThatNamesNoFault(String tainted, String key, boolean fault) {
    String cluster = new Sample().node("n1", "a").devices("requests: [{name: r, exactly: {deviceClassName: gpu, count: 2}}]")
        .pod("p", 1, "", Sample.claiming()).toString()
        .replaceAll("name: [" + tainted + "],", "$0 taints: [{key: " + key + ", effect: NoSchedule}],");

    String out = new Sample().add(cluster).simulate("--nodes-needed=n1").out();

    assertThat(out).startsWith(fault ? "1 more node" : "Nodes like n1 would take no");
    assertThat(out.contains("if it marks a fault, name another node")).isEqualTo(!fault);
  }
}
