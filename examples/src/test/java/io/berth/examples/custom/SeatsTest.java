package io.berth.examples.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Handle;
import io.berth.framework.usage.CountedResource;
import io.berth.scenario.Scenario;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SeatsTest {
  private static ConfigMap seats(String product, int count) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace("kube-system").withName("seats").endMetadata()
        .addToData(product, Integer.toString(count)).build();
  }

  @Test
  void aPodWaitsUntilSeatsAreAdded() {
    Scenario.withNodes(node("n1"), node("n2")).using("Seats", Seats::create).with(seats("cad", 2))
        .arrives(pod("first").label("licence", "cad"), pod("second").label("licence", "cad").label("seats", "2"))
        .then(stage -> assertThat(stage.pod("second")).isPendingBecause("Insufficient Seats (cad)"))
        .when("a seat is bought", stage -> stage.update(seats("cad", 3))).after(Duration.ofSeconds(10))
        .then(stage -> assertThat(stage.pod("second")).isScheduled()).run();
  }

  @Test
  void withoutTheConfigMapOnlyPodsWithoutALicenceStart() {
    Scenario.withNodes(node("n1")).using("Seats", Seats::create).arrives(pod("licensed").label("licence", "cad"), pod("other"))
        .then(stage -> assertThat(stage.pod("licensed")).isPendingBecause("the capacity is 0"))
        .then(stage -> assertThat(stage.pod("other")).isOn("n1")).run();
  }

  @Test
  void theWholeSampleHasAtMostThirtyLines() throws IOException {
    assertThat(Files.readAllLines(Path.of("src/main/java/io/berth/examples/custom/Seats.java"))).hasSizeLessThanOrEqualTo(30);
  }

  private static CountedResource bandwidth(Handle handle) {
    return CountedResource.onNodes(handle, "Bandwidth",
        pod -> Long.parseLong(pod.labels().getOrDefault("mbits", "0")),
        node -> Long.parseLong(node.labels().getOrDefault("mbits", "0")));
  }

  @Test
  void anUrgentPodPreemptsForTheBandwidthOfANode() {
    Scenario.withNodes(node("n1").label("mbits", "1000"), node("n2")).using("Bandwidth", SeatsTest::bandwidth)
        .running(pod("backup").label("mbits", "800").on("n1"), pod("idle").on("n1"))
        .arrives(pod("video").label("mbits", "400").priority(9)).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("video")).isOn("n1").evictsExactly("backup")).run();
  }
}
