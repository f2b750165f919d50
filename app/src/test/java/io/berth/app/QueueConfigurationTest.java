package io.berth.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("queues")
final class QueueConfigurationTest {
  private static final String SIMULATE = "simulate cluster.yaml --config config.yaml";

  /** The running pod counts 3 CPUs by upstream's rule, and 4 per container. */
  private static final String CLUSTER = """
      apiVersion: v1
      kind: Node
      metadata: {name: n1}
      status: {allocatable: {cpu: 10, memory: 2Gi, pods: 9}}
      ---
      apiVersion: scheduling.run.ai/v2
      kind: Queue
      metadata: {name: team}
      spec: {displayName: The Team, futureField: 1, resources: {cpu: {quota: 4000, limit: -1}}}
      ---
      apiVersion: scheduling.k8s.io/v1
      kind: PriorityClass
      metadata: {name: build}
      value: 100
      ---
      apiVersion: scheduling.run.ai/v2alpha2
      kind: PodGroup
      metadata: {name: job}
      spec: {queue: team, priorityClassName: build, minMember: 1, schedulingBackoff: -1}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: resizing, annotations: {pod-group-name: job}}
      spec:
        nodeName: n1
        containers: [{name: a, image: i, resources: {requests: {cpu: 1}}}, {name: b, image: i, resources: {requests: {cpu: 2}}}]
      status:
        phase: Running
        containerStatuses: [{name: a, resources: {requests: {cpu: 2}}}, {name: b, allocatedResources: {cpu: 1}}]
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: next, annotations: {pod-group-name: job}}
      spec: {schedulerName: kai-scheduler, containers: [{name: a, image: i, resources: {requests: {cpu: 1}}}]}
      """;

  @TempDir Path folder;

  private Workspace withExampleConfig(String text, String replacement) throws IOException {
    String example = Files.readString(Path.of("../examples/config/queues.yaml"));
    assertThat(example).contains(text);
    return new Workspace(folder).with("cluster.yaml", CLUSTER).with("config.yaml", example.replace(text, replacement));
  }

  @Test
  void queuesCountPerContainerByDefault() throws IOException {
    assertThat(withExampleConfig("effectiveRequests: perContainer", "").run(Berth.command(), SIMULATE).out())
        .contains("queue team (\"The Team\") over its CPU quota of 4000m", "40%", "0 placed, 1 pending");
  }

  @Test
  void theFileCanChooseUpstreamsRule() throws IOException {
    Workspace.Result result = withExampleConfig("perContainer", "upstream").run(Berth.command(), SIMULATE);

    assertThat(result.status()).isZero();
    assertThat(result.out()).contains("30% -> 40%", "1 placed, 0 pending");
    assertThat(result.err()).hasLineCount(1).contains("spec.futureField: unknown field");
  }

  @Test
  void aProfileIsToldThatPodGroupPostFilterDoesNotStopItsQueues() throws IOException {
    Workspace files = withExampleConfig("multiPoint:", "podGroupPostFilter: {disabled: [{name: DefaultPreemption}]}\n      multiPoint:");

    assertThat(files.run(Berth.command(), SIMULATE).err()).contains("does not stop the reclaims of FairShare");
  }

  @Test
  void aRecordingKeepsWhatTheRuleAndTheQueuesNeed() throws IOException {
    Workspace files = withExampleConfig("effectiveRequests: perContainer", "");
    files.run(Berth.command(), "record cluster.yaml --config config.yaml --out run.berth");

    assertThat(files.run(Berth.command(), "simulate --replay run.berth --config config.yaml --timeline").out())
        .contains("over its CPU quota of 4000m");
  }

  @Test
  void aSimulationWarnsOfOrphans() throws IOException {
    String cluster = CLUSTER.replace("futureField: 1", "parentQueue: lost");

    assertThat(withExampleConfig("perContainer", "upstream").with("cluster.yaml", cluster).run(Berth.command(), SIMULATE).out())
        .contains("warning: queue team is an orphan");
  }

  @Test
  void anUnknownRuleOrArgumentIsRefused() throws IOException {
    assertThat(withExampleConfig("perContainer", "kai").run(Berth.command(), SIMULATE).refused())
        .contains("effectiveRequests: unknown rule \"kai\"; use one of [upstream, perContainer]");
    assertThat(withExampleConfig("    plugins:", "    pluginConfig: [{name: QueueCapacity, args: {status: true}}]\n    plugins:")
        .run(Berth.command(), SIMULATE).refused())
        .contains("status: unknown field", "writeQueueStatus");
  }
}
