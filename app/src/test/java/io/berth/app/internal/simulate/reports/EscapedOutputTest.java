package io.berth.app.internal.simulate.reports;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No command passes on a control character of its input, and no text of the input starts a line of its own. */
class EscapedOutputTest {
  private static final String CLUSTER = """
      {apiVersion: v1, kind: Node, metadata: {name: n1, uid: n1, labels: {topology.kubernetes.io/zone: a}},
        status: {allocatable: {cpu: 4, memory: 4Gi, pods: 9}}}
      ---
      {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team}, spec: {resources: {TEXT: {}, cpu: {quota: -1, limit: -1}}}}
      ---
      {apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: orphan}, spec: {parentQueue: TEXT, preemptMinRuntime: TEXT}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: other, labels: {kai.scheduler/queue: team}}, spec: {schedulerName: TEXT, POD}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: claims, uid: c, annotations: {pod-group-name: TEXT, gpu-fraction: TEXT},
        labels: {kai.scheduler/queue: team}}, spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: TEXT}}], POD},
        status: {conditions: [{type: PodScheduled, status: "False", reason: TEXT, message: TEXT}]}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: owned, uid: o, labels: {kai.scheduler/queue: team},
        ownerReferences: [{apiVersion: a.b/v1, kind: TEXT, name: TEXT, uid: w, controller: true}]},
        spec: {nodeName: n1, schedulerName: kai-scheduler, POD}, status: {phase: Running}}
      ---
      {apiVersion: v1, kind: Pod, metadata: {name: lost, uid: l}, spec: {nodeName: TEXT, TEXT: 1, POD}}
      ---
      {apiVersion: TEXT, kind: TEXT}
      """.replace("POD", "containers: [{name: c, image: i, resources: {requests: {cpu: 1}}}]")
      .replace("TEXT", "\"x\\e[31m\\x9b\\u202e\\r\\nforged\"");

  @ParameterizedTest
  @ValueSource(strings = {
    "simulate --timeline --explain claims --explain other", "simulate -o json", "simulate -o yaml", "simulate --drain n1",
    "simulate --lose-zone a", "simulate --nodes-needed n1", "simulate --headroom claims",
    "simulate --config ../examples/config/queues.yaml --timeline --explain claims", "plan", "plan --fewest-nodes", "plan --empty n1",
    "queues", "resize check --pod owned --requests cpu=2"})
  void controlCharactersAreEscaped(String command, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("in\033[1m.yaml"), CLUSTER);
    String[] words = command.replaceFirst("^(resize check|\\w+)", "$1 FILE").split(" ", -1);
    words[command.startsWith("resize") ? 2 : 1] = file.toString();

    Ran ran = Ran.berth(words);

    assertThat(ran.out()).as(ran.err()).isNotEmpty();
    assertThat(ran.out() + ran.err()).contains("\\u001b").doesNotContainPattern("[\\p{Cc}\\p{Cf}&&[^\n]]").doesNotContain("\nforged");
  }
}
