package io.berth.scenario;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScenarioSetupTest {

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"claim", "template", "extended resource"})
  void aRunningPodHasItsDeviceUntilItEnds(String way) {
    ResourceClaimTemplate template = new ResourceClaimTemplateBuilder().withNewMetadata().withNamespace("default").withName("t")
        .endMetadata().withNewSpec().withSpec(claim("any", "gpu", 1).getSpec()).endSpec().build();
    PodFixture first = switch (way) {
      case "claim" -> pod("first").claims("a");
      case "template" -> pod("first").podResourceClaims(new PodResourceClaim("gpu", null, "t"));
      default -> pod("first").request("example.com/gpu", "1");
    };

    Scenario.withNodes(node("n1")).strict().withClaimController()
        .with(deviceClass("gpu", "example.com/gpu"), slice("n1", "gpu-0"), template, claim("a", "gpu", 1), claim("b", "gpu", 1))
        .running(first.on("n1")).arrives(pod("second").claims("b"))
        .then(stage -> assertThat(stage.pod("second")).isRejectedBy("DynamicResources"))
        .when("the first pod is deleted", stage -> stage.delete("first")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.devicesAllocatedTo("b")).containsExactly("n1/gpu-0")).run();
  }

  @Test
  void stepsAndTheirErrorsNamePodsWithTheirNamespace() {
    Scenario.withNodes(node("n1")).strict().arrives(pod("p").namespace("ml"))
        .then(stage -> assertThatThrownBy(() -> stage.delete("p")).hasMessage("there is no Pod p; there are [ml/p]"))
        .when("it changes", stage -> stage.changePod("ml/p", pod -> pod.editMetadata().addToLabels("a", "b").endMetadata()))
        .when("it is deleted", stage -> stage.delete("ml/p")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("ml/p")).isGone()).run();
  }

  @Test
  void aFailureSaysThatNoProfileServesThePod() {
    Outcome outcome = Scenario.withNodes(node("n1")).strict().schedule(pod("p").schedulerName("other"));

    assertThatThrownBy(() -> assertThat(outcome).isOn("n1"))
        .hasMessageContaining("no profile serves its schedulerName, other; give the pod one of [default-scheduler]");
  }
}
