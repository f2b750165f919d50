package io.berth.app.internal.simulate.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingPodsTest {

  private static final String NODES = """
      {apiVersion: v1, kind: Node, metadata: {name: n1, uid: n1}, status: {allocatable: {cpu: 8, pods: 9}}}
      ---
      {apiVersion: v1, kind: Node, metadata: {name: n2, uid: n2}, status: {allocatable: {cpu: 8, pods: 9}}}
      """;

  private static String podIn(String namespace) {
    return "---\n{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: " + namespace
        + "}, spec: {nodeName: n1, containers: [{name: c, image: c}]}}\n";
  }

  private static String namespace(String name) {
    return "---\n{apiVersion: v1, kind: Namespace, metadata: {name: " + name + "}}\n";
  }

  @ParameterizedTest
  @CsvSource({"plan,--fewest-nodes", "simulate,--drain=n2", "simulate,--nodes-needed=n2"})
  void theSecondLineOfAnAnswerNamesTheMissingPods(String command, String question) {
    Ran none = Ran.withStdin(NODES, command, "-", question, "--fail-on=guesses");
    Ran few = Ran.withStdin(NODES + podIn("kube-system") + namespace("shop"), command, "-", question);

    assertThat(none.status()).isEqualTo(5);
    assertThat(none.out().lines()).element(1).asString().contains("In doubt", "no running pods of any namespace");
    assertThat(few.out().lines()).element(1).asString().contains("namespaces other than kube-system (such as shop)");
  }

  @Test
  void wholeDumpsAndNodesWrittenByHandAreNotInDoubt() {
    assertThat(List.of(NODES + podIn("shop"), NODES + podIn("default") + namespace("default"), NODES.replaceAll(", uid: n.", "")))
        .allSatisfy(input -> assertThat(Ran.withStdin(input, "plan", "-", "--fewest-nodes").out()).isNotEmpty().doesNotContain("In doubt"));
  }
}
