package io.berth.dynamicresources.scenarios;

import static io.berth.dynamicresources.scenarios.DeviceObjects.claims;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.SETTLED;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.SLOW;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.consumers;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.meek;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.slow;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.user;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.withNodes;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.NodeFixture;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A scheduler finds claims that its predecessor has written for pods that are not bound. */
class InterruptedBindingsScenarioTest {
  private static final String GPU = "example.com/gpu";

  private static Scenario slowBindings(Scenario scenario) {
    return scenario.when("bindings are slow",
        stage -> stage.faults().arm(WriteFault.late(Duration.ofHours(1), Duration.ZERO).on(Verb.BIND)));
  }

  private static void crash(Stage stage) {
    stage.crashScheduler().faults().clear();
  }

  private static Scenario gangOfTwo(String... nodes) {
    Scenario scenario = withNodes(Stream.of(nodes).map(name -> node(name).cpu("4")).toArray(NodeFixture[]::new))
        .gate(FeatureGates.GENERIC_WORKLOAD, true).with(deviceClass("extended", GPU), group("g", 2));
    Stream.of(nodes).forEach(name -> scenario.with(slice(name, "d")));
    return slowBindings(scenario);
  }

  @Test
  void aNomineeKeepsTheDeviceOfTheClaimForItsExtendedResource() {
    slowBindings(withNodes(node("n").cpu("4")).with(deviceClass("extended", GPU), slice("n", "d")))
        .gate(FeatureGates.SCHEDULER_POP_FROM_BACKOFF_Q, false)
        .arrives(pod("nominee").req(GPU, "1").priority(10)).then(stage -> assertThat(stage.pod("nominee")).isNominatedTo("n"))
        .when("the scheduler crashes", InterruptedBindingsScenarioTest::crash)
        .when("another one starts", Stage::startScheduler)
        .then(stage -> assertThat(stage.cluster().list(ResourceKind.RESOURCE_CLAIMS)).isEmpty())
        .arrives(pod("thief").req(GPU, "1").priority(5)).after(SETTLED)
        .then(stage -> assertThat(stage.pod("nominee")).isOn("n")).then(evicted()).run();
  }

  /** The claim is deallocated because it keeps the pod from the second node, which has no device for it either. */
  @Test
  void aNomineeKeepsTheDeviceOfAClaimThatItGivesUpWhileItsVictimTerminates() {
    slowBindings(withNodes(node("n").cpu("2")).with(slice("n", "d")).with(claims("a", "b")))
        .arrives(user("nominee", 10, "a").cpu("2"))
        .when("the scheduler crashes", InterruptedBindingsScenarioTest::crash)
        .arrives(slow("victim").on("n"))
        .when("another one starts", Stage::startScheduler).after(SETTLED)
        .then(stage -> assertThat(stage.devicesAllocatedTo("a")).containsExactly("n/d"))
        .when("a node joins", stage -> stage.create(node("other").cpu("2"))).after(SETTLED)
        .then(stage -> assertThat(stage.devicesAllocatedTo("a")).isEmpty())
        .arrives(meek("thief", 5, "b")).after(SLOW)
        .then(stage -> assertThat(stage.pod("nominee")).isOn("n")).then(evicted("victim")).run();
  }

  @Test
  void aGangGetsNewClaimsForItsExtendedResources() {
    gangOfTwo("n0", "n1")
        .arrives(pod("g0").req(GPU, "1").podGroupName("g"), pod("g1").req(GPU, "1").podGroupName("g"))
        .then(stage -> assertThat(stage.cluster().list(ResourceKind.RESOURCE_CLAIMS)).hasSize(2))
        .when("the scheduler crashes", InterruptedBindingsScenarioTest::crash)
        .arrives(pod("thief").req(GPU, "1"))
        .when("another one starts", Stage::startScheduler).after(SETTLED)
        .then(bound("g", 2)).then(evicted()).run();
  }

  @Test
  void aGangGivesUpItsDevicesOnANodeThatIsGone() {
    gangOfTwo("n0", "n1").with(claims("g0", "g1"))
        .arrives(user("g0", 0, "g0").podGroupName("g"), user("g1", 0, "g1").podGroupName("g"))
        .then(stage -> assertThat(consumers(stage, "g0")).containsExactly("g0"))
        .when("the scheduler crashes", InterruptedBindingsScenarioTest::crash)
        .when("a node is replaced", stage -> stage.removeNode("n0").create(node("n2").cpu("4")).create(slice("n2", "d")))
        .when("another scheduler starts", Stage::startScheduler).after(SETTLED)
        .then(bound("g", 2)).run();
  }
}
