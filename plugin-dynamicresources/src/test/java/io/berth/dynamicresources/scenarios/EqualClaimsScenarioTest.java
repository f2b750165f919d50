package io.berth.dynamicresources.scenarios;

import static io.berth.dynamicresources.scenarios.DevicePreemptions.claimOf;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.DynamicResources;
import io.berth.dynamicresources.DynamicResourcesArgs;
import io.berth.framework.FeatureGates;
import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In a long queue, one pod is retried for all that claim the same devices through a template. */
class EqualClaimsScenarioTest {
  private static final int MANY = 112;
  private static final Duration SETTLE = Duration.ofSeconds(15);

  private int failedAttempts;

  private final class Counter implements PreEnqueuePlugin {
    @Override
    public String name() {
      return "Counter";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return Status.SUCCESS;
    }

    @Override
    public @Nullable String whyNoNodeIsNeeded(PodInfo pod) {
      failedAttempts++;
      return null;
    }
  }

  /** Returns a node with two devices, and pods w0, w1 and so on that claim one each. */
  private Scenario backlog() {
    var template = new ResourceClaimTemplateBuilder().withNewMetadata().withNamespace("default").withName("t").endMetadata()
        .withNewSpec().withSpec(claim("any", "gpu", 1).getSpec()).endSpec().build();
    PodResourceClaim entry = new PodResourceClaimBuilder().withName("r").withResourceClaimTemplateName("t").build();
    return Scenario.withNodes(node("n").cpu("4")).strict().gate(FeatureGates.RETRY_FIRST_OF_EQUAL_PODS, true).inThisOrderOnly()
        .using(DynamicResources.NAME, DynamicResources.factory(DynamicResourcesArgs.DEFAULT)).using(new Counter())
        .with(deviceClass("gpu"), slice("n", "d1", "d2"), template)
        .when("the claim controller starts", stage -> ResourceClaimController.on(stage.world().time(), stage.cluster()).start())
        .arrives(
            IntStream.range(0, MANY).mapToObj(i -> pod("w" + i).restartPolicy("Never").podResourceClaims(entry)).toArray(PodFixture[]::new))
        .after(SETTLE).then(stage -> failedAttempts = 0);
  }

  private Consumer<Stage> isPlacedAndOneHasFailed(String pod) {
    return stage -> {
      assertThat(stage.pod(pod)).isOn("n");
      assertThat(failedAttempts).isOne();
      failedAttempts = 0;
    };
  }

  @Tag("slow")
  @Test
  void aFreeDeviceCostsTwoAttempts() {
    backlog()
        .when("a pod ends", stage -> stage.cluster()
            .updateStatus(ResourceKind.PODS, stage.cluster().pod("w0").edit().editStatus().withPhase("Succeeded").endStatus().build()))
        .after(SETTLE).then(isPlacedAndOneHasFailed("w2"))
        .when("a device is added", stage -> stage.update(slice("n", "d1", "d2", "d3"))).after(SETTLE).then(isPlacedAndOneHasFailed("w3"))
        .run();
  }

  @Tag("slow")
  @Test
  void aPodWhoseClaimIsAllocatedByAnotherWriterNoLongerWaitsForTheFirst() {
    backlog().when("a late write of an earlier leader arrives", stage -> {
      String name = stage.cluster().pod("w70").getStatus().getResourceClaimStatuses().get(0).getResourceClaimName();
      stage.cluster().updateStatus(ResourceKind.RESOURCE_CLAIMS, claimOf(stage, name).edit().editOrNewStatus().withNewAllocation()
          .withNewDevices().addNewResult().withRequest("r").withDriver("other").withPool("n").withDevice("d9").endResult().endDevices()
          .endAllocation().endStatus().build());
    }).after(SETTLE).then(stage -> assertThat(stage.pod("w70")).isOn("n")).run();
  }
}
