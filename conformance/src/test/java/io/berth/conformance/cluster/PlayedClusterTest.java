package io.berth.conformance.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class PlayedClusterTest {
  @Test
  void listsTheObjectsOfItsTemplates() throws IOException {
    try (var cluster = new PlayedCluster(2, 3);
        KubernetesClient client =
            new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(FaultProxy.kubeconfig(cluster.port()))).build()) {
      assertThat(client.nodes().list().getItems()).extracting(node -> node.getMetadata().getName()).containsExactly("node-0", "node-1");
      assertThat(client.pods().inAnyNamespace().list().getItems()).extracting(pod -> pod.getSpec().getNodeName())
          .containsExactly("node-0", "node-1", "node-0");
    }
  }
}
