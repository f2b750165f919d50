package io.berth.dynamicresources.scenarios;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.DRIVER;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.device;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.GpuPacking;
import io.berth.framework.FeatureGates;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacity;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacityBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The devices that GpuPacking chooses. The allocator by itself takes the first device that fits. */
class DevicePackingScenarioTest {
  private static DeviceCapacity memory(int gibibytes) {
    return new DeviceCapacityBuilder().withValue(new Quantity(gibibytes + "Gi")).build();
  }

  /** Returns devices of 100 GiB, named {@code d0}, {@code d1} and so on. */
  private static ResourceSlice shareable(String node, int count) {
    return slice(node, IntStream.range(0, count)
        .mapToObj(i -> device("d" + i).edit().withAllowMultipleAllocations(true).addToCapacity("memory", memory(100)).build())
        .toArray(Device[]::new));
  }

  private static ResourceClaim claimOfMemory(String name, int gibibytes) {
    return claim(name, "gpu", 1).edit().editSpec().editDevices().editFirstRequest().editExactly()
        .withNewCapacity().addToRequests("memory", new Quantity(gibibytes + "Gi")).endCapacity()
        .endExactly().endRequest().endDevices().endSpec().build();
  }

  /** Returns a claim that has a share of a device of {@code n0}. */
  private static ResourceClaim shareOf(String device, int gibibytes) {
    return claimOfMemory("share-of-" + device, gibibytes).edit().withNewStatus().withNewAllocation().withNewDevices()
        .addNewResult().withRequest("r").withDriver(DRIVER).withPool("n0").withDevice(device)
        .withShareID("00000000-0000-4000-8000-0000000000" + gibibytes).addToConsumedCapacity("memory", new Quantity(gibibytes + "Gi"))
        .endResult().endDevices().endAllocation().endStatus().build();
  }

  private static Scenario packing(HasMetadata... objects) {
    return Scenario.withNodes(node("n0").cpu("1"), node("n1").cpu("1")).strict().inThisOrderOnly()
        .using(GpuPacking.NAME, GpuPacking.factory()).with(deviceClass("gpu")).with(objects);
  }

  private static Consumer<Stage> allocated(String claim, String device) {
    return stage -> assertThat(stage.devicesAllocatedTo(claim)).containsExactly(device);
  }

  @Test
  void equalSharesFillOneDeviceAfterTheOther() {
    List<String> names = List.of("p0", "p1", "p2", "p3", "p4", "p5");
    Scenario scenario = packing(shareable("n0", 4), shareable("n1", 4));

    names.forEach(name -> scenario.with(claimOfMemory(name, 30)).arrives(pod(name).claims(name)));

    scenario.then(stage -> assertThat(names.stream().map(name -> stage.devicesAllocatedTo(name).get(0)).distinct()).hasSize(2)).run();
  }

  @ParameterizedTest(name = "DRAPreemption={0}")
  @ValueSource(booleans = {false, true})
  void aShareTakesTheDeviceThatItFillsAndNotTheFirstThatFits(boolean nomination) {
    packing(shareable("n0", 3), shareOf("d1", 50), shareOf("d2", 70), claimOfMemory("new", 30))
        .gate(FeatureGates.DRA_PREEMPTION, nomination)
        .arrives(pod("new").claims("new"))
        .then(allocated("new", "n0/d2"))
        .run();
  }

  @Test
  void aShareLeavesTheFullestDeviceToTheShapeThatNeedsItsRemainder() {
    Scenario scenario = packing(shareable("n0", 2), shareOf("d0", 50), shareOf("d1", 20), claimOfMemory("new", 30));
    for (String name : List.of("later-0", "later-1", "later-2")) {
      scenario.with(claimOfMemory(name, 50)).arrives(pod(name).claims(name).schedulingGates("later"));
    }

    scenario.arrives(pod("new").claims("new")).then(allocated("new", "n0/d1")).run();
  }

  @Test
  void aPreemptorIsNominatedForTheDeviceThatItFills() {
    packing(shareable("n0", 2), shareOf("d1", 70), claimOfMemory("new", 30))
        .gate(FeatureGates.DRA_PREEMPTION, true)
        .running(pod("victim").cpu("1").on("n0"))
        .arrives(pod("new").priority(1).cpu("1").claims("new"))
        .after(Duration.ofMinutes(1))
        .then(stage -> assertThat(stage.pod("new")).isOn("n0").evictsExactly("victim"))
        .then(allocated("new", "n0/d1"))
        .run();
  }

  @Test
  void aShareIsPackedBesideANominatedPodToo() {
    packing(shareable("n0", 2), shareOf("d1", 70), claimOfMemory("new", 30))
        .gate(FeatureGates.DRA_PREEMPTION, true)
        .running(pod("victim").cpu("1").on("n0"), pod("stays").priority(9).cpu("1").on("n1"))
        .arrives(pod("preemptor").priority(1).cpu("1"))
        .arrives(pod("new").claims("new"))
        .then(stage -> assertThat(stage.pod("preemptor")).isNominatedTo("n0"))
        .then(allocated("new", "n0/d1"))
        .run();
  }
}
