package io.berth.dynamicresources.scenarios;

import static io.berth.dynamicresources.scenarios.DeviceObjects.claims;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.meek;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.only;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.user;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.scenario.Scenario;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Gangs with claims. */
@Tag("gangs")
class GangDevicesScenarioTest {
  /** Returns nodes {@code n0}, {@code n1} and so on with one device each. */
  private static Scenario cluster(int nodes) {
    Scenario scenario = DevicePreemptions.withNodes(IntStream.range(0, nodes).mapToObj(i -> node("n" + i)).toArray(NodeFixture[]::new))
        .gate(FeatureGates.GENERIC_WORKLOAD, true);
    IntStream.range(0, nodes).forEach(i -> scenario.with(slice("n" + i, "d")));
    return scenario;
  }

  /** Adds a claim for each pod, of the pod's name. */
  private static Scenario arrive(Scenario scenario, String prefix, int count, Function<String, PodFixture> pod) {
    String[] names = IntStream.range(0, count).mapToObj(i -> prefix + i).toArray(String[]::new);
    return scenario.with(claims(names)).arrives(Stream.of(names).map(pod).toArray(PodFixture[]::new));
  }

  private static PodFixture member(String name) {
    return user(name, 10, name).podGroupName("g");
  }

  @Test
  void membersThatShareAClaimGetOneAllocation() {
    cluster(2).with(group("g", 12)).with(claims("shared"))
        .arrives(IntStream.range(0, 12).mapToObj(i -> user("g" + i, 0, "shared").podGroupName("g")).toArray(PodFixture[]::new))
        .then(bound("g", 12)).then(stage -> assertThat(DevicePreemptions.consumers(stage, "shared")).hasSize(12)).run();
  }

  @Test
  void aMemberThatPassesByACachedResultTakesItsDeviceInTheSearch() {
    Scenario cached = cluster(3).gate(FeatureGates.DRA_PREEMPTION, false).with(group("g", 3));
    arrive(cached, "single", 1, name -> user(name, 10, name)).after(SETTLE);
    arrive(cached, "g", 3, GangDevicesScenarioTest::member).after(SETTLE)
        .then(stage -> assertThat(stage.pod("g0")).isPendingBecause("needs 3 pods, but only 2 fit")).run();
  }

  /** The nodes that the first members leave alone must not pass by the results that were cached for those members. */
  @Test
  void devicesThatAllNodesReachRunOutForAllOfThem() {
    ResourceSlice attached = slice("network", "d0", "d1").edit().editSpec().withNodeName(null).withAllNodes(true).endSpec().build();
    Scenario cached = DevicePreemptions.withNodes(node("n0"), node("n1"), node("n2"), node("n3")).gate(FeatureGates.GENERIC_WORKLOAD, true)
        .gate(FeatureGates.DRA_PREEMPTION, false).with(attached, group("g", 3));
    arrive(cached, "g", 3, GangDevicesScenarioTest::member).after(SETTLE)
        .then(stage -> assertThat(stage.pod("g0")).isPendingBecause("needs 3 pods, but only 2 fit")).run();
  }

  @Test
  void aFailedCycleLeavesAllDevicesFree() {
    Scenario failed = arrive(cluster(2).with(group("g", 3)), "g", 3, GangDevicesScenarioTest::member).after(SETTLE).then(bound("g", 0));
    arrive(failed, "single", 2, name -> user(name, 0, name)).after(SETTLE).then(bound("single", 2)).run();
  }

  @Test
  void aGangThatNoLongerFitsGivesUpTheClaimsOfItsFailedBinding() {
    Scenario scenario = cluster(2).with(group("g", 2)).when("one claim cannot be written",
        stage -> stage.faults().arm(WriteFault.failing().on(Verb.UPDATE_STATUS).when(request -> request.name().equals("g1"))));
    arrive(scenario, "g", 2, GangDevicesScenarioTest::member).then(bound("g", 0))
        .when("the other node goes", stage -> stage.removeNode(stage.devicesAllocatedTo("g0").equals(List.of("n0/d")) ? "n1" : "n0"))
        .after(SETTLE).then(bound("g", 0)).then(stage -> assertThat(stage.devicesAllocatedTo("g0")).isEmpty()).run();
  }

  @Tag("slow")
  @Test
  void aGangOfFourEvictsOnceAndGetsTheHeldDevicesWhileClaimsAreReleasedLate() {
    Scenario full = arrive(cluster(5).with(group("g", 4)), "low", 4, name -> user(name, 0, name)).after(SETTLE);
    arrive(full, "mid", 1, name -> user(name, 5, name)).after(SETTLE);
    arrive(full, "g", 4, GangDevicesScenarioTest::member).after(DevicePreemptions.VICTIMS_ARE_GONE);
    arrive(full, "thief", 2, name -> meek(name, 10, name));
    for (int i = 0; i < 4; i++) {
      String claim = "low" + i;
      full.then(bound("g", 0)).when(claim + " is released", stage -> DevicePreemptions.release(stage, claim)).after(Duration.ofSeconds(40));
    }
    full.then(evicted("low0", "low1", "low2", "low3")).then(bound("g", 4)).then(bound("thief", 0)).run();
  }

  @Test
  void withoutClaimNominationAGangFreesNoDevice() {
    Scenario full = arrive(cluster(2).gate(FeatureGates.DRA_PREEMPTION, false).with(group("g", 2)), "low", 2, name -> user(name, 0, name));
    arrive(full.after(SETTLE), "g", 2, GangDevicesScenarioTest::member).after(Duration.ofMinutes(2)).then(evicted()).run();
  }

  /** If the search gave the first member the held device, the second would seem to fit on the same node. */
  @Test
  void aGangPreemptsBesideTheDeviceThatIsHeldForAnotherPod() {
    Scenario held = DevicePreemptions.withNodes(node("n0").hostname(), node("n1").hostname()).gate(FeatureGates.GENERIC_WORKLOAD, true)
        .inThisOrderOnly().with(slice("n0", "d0", "d1"), slice("n1", "d0")).with(group("g", 2)).with(claims("a", "b", "c", "first"))
        .arrives(only("n0", user("a", 0, "a"))).arrives(only("n0", user("b", 1, "b"))).arrives(user("c", 2, "c"))
        .arrives(user("first", 10, "first")).then(evicted("a"));
    arrive(held, "g", 2, GangDevicesScenarioTest::member).after(Duration.ofSeconds(5)).then(evicted("a", "b", "c")).run();
  }
}
