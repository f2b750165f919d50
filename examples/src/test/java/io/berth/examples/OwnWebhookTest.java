package io.berth.examples;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.resize.kai.KaiQueue;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OwnWebhookTest {

  private static byte[] growth(String profile, int cpus) {
    String pod = """
        {"metadata": {"namespace": "default", "name": "p", "uid": "p",
           "ownerReferences": [{"apiVersion": "batch/v1", "kind": "Job", "name": "train", "uid": "train", "controller": true}]},
         "spec": {"schedulerName": "PROFILE", "nodeName": "n1", "containers": [{"name": "c", "resources": {"requests": {"cpu": "CPUS"}}}]}}
        """.replace("PROFILE", profile);
    return """
        {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": {"uid": "1", "operation": "UPDATE",
         "resource": {"version": "v1", "resource": "pods"}, "subResource": "resize", "oldObject": %s, "object": %s}}
        """.formatted(pod.replace("CPUS", "1"), pod.replace("CPUS", Integer.toString(cpus))).getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"berth", "batch"})
  void thePodOfALabelledJobGrowsOnlyToItsQueuesLimitInEachProfile(String profile) {
    VirtualTime time = VirtualTime.create();
    InMemoryCluster cluster = InMemoryCluster.on(time);
    cluster.create(KaiQueue.of("team", "").withLimit("cpu", 4000));
    cluster.create(new JobBuilder().withNewMetadata().withNamespace("default").withName("train").withUid("train")
        .addToLabels("example.com/queue", "team").endMetadata().build());
    cluster.create(pod("p").schedulerName(profile).cpu("1").on("n1").ownerReference("batch/v1", "Job", "train").obj());

    try (OwnWebhook webhook = OwnWebhook.start(cluster, SchedulerConfiguration.load(Path.of("src/test/resources/two-profiles.yaml")))) {
      assertThat(webhook.review(growth(profile, 40)).status()).isEqualTo(503);
      time.run();

      assertThat(webhook.review(growth(profile, 5)).body()).contains("\"allowed\":false", "team");
      assertThat(webhook.review(growth(profile, 4)).body()).contains("\"allowed\":true");
    }
  }
}
