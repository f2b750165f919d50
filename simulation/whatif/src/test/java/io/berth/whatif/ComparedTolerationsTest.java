package io.berth.whatif;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.FeatureGates;
import io.berth.whatif.result.SimulationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Controllers and queues read tolerations with {@code Gt} and {@code Lt} as the plugin TaintToleration does. */
@Tag("queues")
class ComparedTolerationsTest {
  private static final String TAINT = "{key: sla, value: '950', effect: NoExecute}";

  @TempDir
  Path folder;

  private static String node(String taints) {
    return """
        {apiVersion: v1, kind: Node, metadata: {name: n1}, spec: {taints: [%s]}, status: {allocatable: {cpu: '4', pods: '110'}}}
        ---
        """.formatted(taints);
  }

  private static String spec(String operator, int value) {
    return "containers: [{name: main, image: app, resources: {requests: {cpu: '1'}}}], "
        + "tolerations: [{key: sla, operator: %s, value: '%d', effect: NoExecute}]".formatted(operator, value);
  }

  private static WhatIf cluster(String manifests, boolean gate) {
    FeatureGates gates = FeatureGates.defaults().with(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS, gate);
    return WhatIf.ofText(manifests)
        .withConfiguration(SchedulerConfiguration.load(Path.of("../../examples/config/gpu-cluster.yaml")).withGates(gates));
  }

  @ParameterizedTest
  @CsvSource({"Gt, 900, true, true", "Gt, 950, true, false", "Gt, 990, true, false", "Lt, 990, true, true", "Lt, 900, true, false",
    "Gt, 900, false, false", "Equal, 950, false, true"})
  void aNewTaintEvictsOnlyAPodThatDoesNotTolerateIt(String operator, int value, boolean gate, boolean stays) throws IOException {
    String pod = "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {nodeName: n1, %s}}".formatted(spec(operator, value));
    Path script = Files.writeString(folder.resolve("script.yaml"), "[{at: 1m, patch: node/n1, with: {spec: {taints: [" + TAINT + "]}}}]");

    SimulationResult result = cluster(node("") + pod, gate).withScript(script).run();

    assertThat(result.nodes()).singleElement().satisfies(node -> assertThat(node.pods()).isEqualTo(stays ? 1 : 0));
  }

  @ParameterizedTest
  @CsvSource({"900, true, 1", "990, true, 0", "900, false, 0"})
  void aDaemonSetCreatesAPodOnlyForANodeWhoseTaintItTolerates(int value, boolean gate, int pods) {
    String daemons = """
        {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}},
          template: {metadata: {labels: {app: agent}}, spec: {schedulerName: berth, %s}}}}""".formatted(spec("Gt", value));

    SimulationResult result = cluster(node(TAINT) + daemons, gate).run();

    assertThat(result.placements()).hasSize(pods);
    assertThat(result.pending()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, dedicated", "false, sla"})
  void theMessageOfAQueuesPodNamesTheFirstTaintThatItDoesNotTolerate(boolean gate, String taint) {
    String queued = """
        {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team},
          spec: {resources: {cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: -1, limit: -1}}}}
        ---
        {apiVersion: v1, kind: Pod, metadata: {name: web, labels: {kai.scheduler/queue: team}}, spec: {schedulerName: berth, %s}}
        """.formatted(spec("Gt", 900));

    SimulationResult result = cluster(node(TAINT + ", {key: dedicated, effect: NoSchedule}") + queued, gate).run();

    assertThat(result.pending()).singleElement().asString().contains("does not tolerate the taint " + taint);
  }
}
