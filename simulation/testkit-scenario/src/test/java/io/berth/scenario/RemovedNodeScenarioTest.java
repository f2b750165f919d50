package io.berth.scenario;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RemovedNodeScenarioTest {
  private static Scenario withoutFirstNode() {
    return Scenario.withNodes(node("n1"), node("n2")).running(pod("lost").on("n1"), pod("other").on("n2"))
        .when("n1 is deleted", stage -> stage.removeNode("n1"));
  }

  @Test
  void thePodsOfARemovedNodeAreDeletedAfterFortySeconds() {
    withoutFirstNode().after(Duration.ofSeconds(39)).then(stage -> assertThat(stage.pod("lost")).isOn("n1"))
        .after(Duration.ofSeconds(2)).then(stage -> assertThat(stage.pod("lost")).isGone())
        .then(stage -> assertThat(stage.pod("other")).isOn("n2")).run();
  }

  @Test
  void aNodeThatReturnsInTimeKeepsItsPods() {
    withoutFirstNode().after(Duration.ofSeconds(30)).when("n1 returns", stage -> stage.create(node("n1"))).after(Duration.ofMinutes(5))
        .then(stage -> assertThat(stage.pod("lost")).isOn("n1")).run();
  }

  @Tag("slow")
  @Test
  void aDeploymentReplacesThePodsOfARemovedNode(@TempDir Path folder) throws IOException {
    String node = "{apiVersion: v1, kind: Node, metadata: {name: %s}, status: {allocatable: {cpu: 4, memory: 8Gi, pods: 9}}}\n---\n";
    Path file = Files.writeString(folder.resolve("web.yaml"), node.formatted("n1") + node.formatted("n2") + """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: 2
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: web, resources: {requests: {cpu: 2}}}]}
        """);

    Scenario.fromManifests(file).then(stage -> assertThat(nodesOfWeb(stage)).containsExactlyInAnyOrder("n1", "n2"))
        .when("n1 is deleted", stage -> stage.removeNode("n1")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(nodesOfWeb(stage)).containsExactly("n2", "n2")).run();
  }

  private static List<String> nodesOfWeb(Stage stage) {
    return stage.podsOf("deployment/web").stream().map(pod -> pod.first().node()).toList();
  }
}
