package io.berth.examples;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.FeatureGates;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DevicesScenarioTest {
  @Test
  void aPreemptorsDevicesAreHeldUntilItsVictimsClaimIsReleased() {
    Scenario.withNodes(node("n1")).gate(FeatureGates.DRA_PREEMPTION, true)
        .with(deviceClass("gpu"), slice("n1", "gpu-0", "gpu-1"))
        .with(claim("old", "gpu", 1), claim("both", "gpu", 2), claim("spare", "gpu", 1))
        .arrives(pod("victim").claims("old"))
        .arrives(pod("urgent").priority(10).claims("both"))
        .after(Duration.ofSeconds(5))
        .arrives(pod("late").claims("spare"))
        .then(stage -> assertThat(stage.pod("urgent")).isNominatedTo("n1").evictsExactly("victim"))
        .then(stage -> assertThat(stage.devicesAllocatedTo("old")).containsExactly("n1/gpu-0"))
        .then(stage -> assertThat(stage.devicesHeldFor("urgent")).containsExactly("n1/gpu-0", "n1/gpu-1"))
        .when("the victim's claim is released", Stage::startClaimController)
        .after(Duration.ofSeconds(10))
        .then(stage -> assertThat(stage.devicesAllocatedTo("both")).containsExactly("n1/gpu-0", "n1/gpu-1"))
        .then(stage -> assertThat(stage.pod("late")).isPending())
        .run();
  }

  @Test
  void aPlacedPodHasAllocatedDevicesButNoHeldOnes() {
    Scenario.withNodes(node("n1")).with(deviceClass("gpu"), slice("n1", "gpu-0"), claim("c", "gpu", 1))
        .arrives(pod("p").claims("c"))
        .then(stage -> assertThat(stage.devicesAllocatedTo("default/c")).containsExactly("n1/gpu-0"))
        .then(stage -> assertThat(stage.devicesHeldFor("p")).isEmpty())
        .then(stage -> assertThatThrownBy(() -> stage.devicesHeldFor("c")).hasMessage("there is no Pod c; there are [p]"))
        .run();
  }

  @Test
  void aScenarioFromManifestsRefusesASecondClaimController() {
    assertThatThrownBy(Scenario.fromManifests(Path.of("manifests/two-zones")).withClaimController()::run)
        .hasMessageContaining("has its own claim controller");
  }
}
