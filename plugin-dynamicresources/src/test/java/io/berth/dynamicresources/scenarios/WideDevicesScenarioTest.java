package io.berth.dynamicresources.scenarios;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.resource.v1.CounterSet;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two devices that all nodes reach. A pod of low priority has one of them, on a node that the urgent pods cannot use. */
final class WideDevicesScenarioTest {
  private static Scenario oneDeviceInUse() {
    return Scenario.withNodes(node("far").cpu("1").memory("8Gi"), node("n1").cpu("4").memory("1Gi"), node("n2").cpu("4").memory("1Gi"))
        .strict().inThisOrderOnly().gate(FeatureGates.DRA_PREEMPTION, true).gate(FeatureGates.GENERIC_WORKLOAD, true).withClaimController()
        .kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(30)))
        .with(deviceClass("gpu"), slice("fabric", "d0", "d1").edit().editSpec().withNodeName(null).withAllNodes(true).endSpec().build())
        .with(claim("low", "gpu", 1), claim("rival", "gpu", 1), claim("a", "gpu", 1), claim("b", "gpu", 1), claim("both", "gpu", 2))
        .withPodGroups(podGroup("gang", 2).priority(50)).arrives(onFarNode("low")).after(ofSeconds(10));
  }

  private static PodFixture onFarNode(String name) {
    return pod(name).memory("2Gi").claims(name);
  }

  private static PodFixture member(String name) {
    return pod(name).cpu("4").priority(50).claims(name).podGroupName("gang");
  }

  @Tag("slow")
  @ParameterizedTest(name = "restart after {0} s")
  @ValueSource(ints = {10, 100})
  void aGangsDevicesStayHeldOnAllNodesAfterARestart(int seconds) {
    oneDeviceInUse().when("the claim controller stops", Stage::stopClaimController).arrives(member("a"), member("b")).after(ofSeconds(1))
        .arrives(onFarNode("rival")).after(ofSeconds(seconds))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler())
        .after(ofSeconds(600)).then(stage -> assertThat(stage.devicesAllocatedTo("rival")).isEmpty())
        .when("the controller is back", Stage::startClaimController).after(ofSeconds(15))
        .then(stage -> assertThat(stage.pod("a")).isScheduled().evictsExactly("low")).run();
  }

  @Test
  void theEndOfTheHoldWakesAPodOnAnotherNode() {
    oneDeviceInUse().arrives(member("a"), member("b")).after(ofSeconds(1)).arrives(onFarNode("rival")).after(ofSeconds(1))
        .then(stage -> assertThat(stage.devicesAllocatedTo("rival")).isEmpty())
        .when("the gang is deleted", stage -> stage.delete("a").delete("b")).after(ofSeconds(5))
        .then(stage -> assertThat(stage.pod("rival")).isScheduled()).run();
  }

  @Tag("slow")
  @Test
  void aSinglePodSaysThatItDoesNotPreemptForThem() {
    oneDeviceInUse().arrives(pod("both").cpu("4").priority(50).claims("both")).after(ofSeconds(5)).then(stage -> {
      assertThat(stage.pod("both")).evictsNobody();
      assertThat(stage.cluster().pod("both").getStatus().getConditions().toString()).contains("only a gang preempts for devices");
    }).run();
  }

  private static Device partOf(String card, String size, int slices) {
    return CardObjects.partition(card + "-" + size, size, slices).edit().editFirstConsumesCounter().withCounterSet(card)
        .endConsumesCounter()
        .build();
  }

  /** The held card and the victim's half of it add up to more than its counters have. */
  @Test
  void aHoldOnOneCardLeavesTheOtherCardsOfItsPoolOpen() {
    ResourceSlice[] pool = CardObjects.card("fabric", partOf("card", "half", 2), partOf("card", "whole", 4), partOf("spare", "small", 1));
    List<CounterSet> cards = pool[0].getSpec().getSharedCounters();
    cards.add(cards.get(0).edit().withName("spare").build());
    Arrays.setAll(pool, i -> pool[i].edit().editSpec().withNodeName(null).withAllNodes(true).endSpec().build());
    DevicePreemptions.withNodes(node("n1").cpu("8"), node("n2").cpu("8")).gate(FeatureGates.GENERIC_WORKLOAD, true).with(pool)
        .with(CardObjects.sized("low", "half"), CardObjects.sized("a", "whole"), CardObjects.sized("rival", "small"))
        .withPodGroups(podGroup("gang", 2).priority(50)).arrives(pod("low").claims("low"))
        .arrives(member("a"), pod("b").priority(50).podGroupName("gang")).after(ofSeconds(1))
        .arrives(pod("rival").claims("rival")).after(ofSeconds(1))
        .then(stage -> assertThat(stage.pod("rival")).isScheduled().evictsExactly("low")).run();
  }
}
