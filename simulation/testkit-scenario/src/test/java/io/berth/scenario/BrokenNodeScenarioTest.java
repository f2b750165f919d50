package io.berth.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.NodeFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A world from manifests has the kubelets of its control plane, which the faults of a stage must reach. */
@Tag("slow")
final class BrokenNodeScenarioTest {
  private static final String WEB = """
      {apiVersion: v1, kind: Node, metadata: {name: n1}, status: {allocatable: {cpu: 4, memory: 8Gi, pods: 9}}}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec: {terminationGracePeriodSeconds: 1, containers: [{name: web, image: web}]}
      """;

  @Test
  void aDeploymentReplacesRefusedPodsUntilOneIsAdmitted(@TempDir Path folder) throws IOException {
    Scenario.fromManifests(Files.writeString(folder.resolve("web.yaml"), WEB))
        .when("n1 breaks", stage -> stage.breakNode("n1", NodeFault.refusesPods().withCount(2)).breakNode("n1", NodeFault.noSandbox()))
        .when("the pod is deleted", stage -> stage.delete(stage.cluster().list(ResourceKind.PODS).getFirst().getMetadata().getName()))
        .after(Duration.ofMinutes(1))
        .then(stage -> assertThat(phases(stage)).containsExactlyInAnyOrder("Failed", "Failed", "Pending"))
        .when("n1 is repaired", stage -> stage.repairNode("n1"))
        .then(stage -> assertThat(phases(stage)).containsExactlyInAnyOrder("Failed", "Failed", "Running")).run();
  }

  private static List<String> phases(Stage stage) {
    return stage.cluster().list(ResourceKind.PODS).stream().map(pod -> pod.getStatus().getPhase()).toList();
  }
}
