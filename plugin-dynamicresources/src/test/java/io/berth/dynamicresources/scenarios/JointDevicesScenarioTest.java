package io.berth.dynamicresources.scenarios;

import static io.berth.dynamicresources.scenarios.DeviceObjects.claims;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.VICTIMS_ARE_GONE;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.meek;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.user;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.selecting;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.DynamicResources;
import io.berth.dynamicresources.DynamicResourcesArgs;
import io.berth.framework.FeatureGates;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttributeBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gangs whose members fit only if those on one node get their devices together. */
class JointDevicesScenarioTest {
  private static Scenario cluster(NodeFixture... nodes) {
    return DevicePreemptions.withNodes(nodes).inThisOrderOnly().gate(FeatureGates.GENERIC_WORKLOAD, true).withClaimController();
  }

  /** Returns the devices {@code d0}, {@code d1} and so on of a node. */
  private static ResourceSlice gpus(String node, int count) {
    return slice(node, IntStream.range(0, count).mapToObj(i -> "d" + i).toArray(String[]::new));
  }

  private static ResourceClaim twoOrOne(String name) {
    return claim(name, "gpu", 1).edit().editSpec().editDevices().editFirstRequest().withExactly(null)
        .addNewFirstAvailable().withName("two").withDeviceClassName("gpu").withAllocationMode("ExactCount").withCount(2L)
        .endFirstAvailable()
        .addNewFirstAvailable().withName("one").withDeviceClassName("gpu").withAllocationMode("ExactCount").withCount(1L)
        .endFirstAvailable()
        .endRequest().endDevices().endSpec().build();
  }

  private static PodFixture member(String name, String... claims) {
    return user(name, 10, claims).podGroupName("g");
  }

  /** Adds the members with these numbers, such as {@code g0}. Each has a claim of its name for two GPUs or else one. */
  private static Scenario withAlternatives(Scenario scenario, int from, int to) {
    List<String> names = IntStream.range(from, to).mapToObj(i -> "g" + i).toList();
    return scenario.with(names.stream().map(JointDevicesScenarioTest::twoOrOne).toArray(ResourceClaim[]::new))
        .arrives(names.stream().map(name -> member(name, name)).toArray(PodFixture[]::new));
  }

  private static Scenario gangOf(int members, Scenario scenario) {
    return withAlternatives(scenario.with(group("g", members)), 0, members);
  }

  /** Starts pods {@code low0}, {@code low1} and so on with one GPU each, and a priority that rises with their number. */
  private static Scenario withLowerPods(int count, Scenario scenario) {
    IntStream.range(0, count).forEach(i -> scenario.with(claims("low" + i)).arrives(user("low" + i, i, "low" + i)));
    return scenario.after(SETTLE).then(bound("low", count));
  }

  private static List<Integer> gpusPerMember(Stage stage, int members) {
    return IntStream.range(0, members).mapToObj(i -> stage.devicesAllocatedTo("g" + i).size()).toList();
  }

  private static Device ofModel(String name, String model) {
    return new DeviceBuilder().withName(name).addToAttributes("model", new DeviceAttributeBuilder().withString(model).build()).build();
  }

  private static DeviceClass model(DeviceClass deviceClass, String... models) {
    return selecting(deviceClass, "device.attributes['gpu.example.com'].model in ['" + String.join("', '", models) + "']");
  }

  /** Returns a node with a new and an old GPU. The class {@code gpu} selects the new one first. */
  private static Scenario withTwoModels() {
    return cluster(node("n")).with(model(deviceClass("new"), "new"), slice("n", ofModel("d0", "new"), ofModel("d1", "old")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allMembersTakeTheSmallerAlternativeIfOnlyThatFits(boolean nomination) {
    gangOf(4, cluster(node("n")).gate(FeatureGates.DRA_PREEMPTION, nomination).with(gpus("n", 4))).after(SETTLE).then(bound("g", 4))
        .then(stage -> assertThat(gpusPerMember(stage, 4)).containsOnly(1)).run();
  }

  @Test
  void membersKeepTheLargerAlternativeWhereTheyCan() {
    gangOf(5, cluster(node("n0"), node("n1")).with(gpus("n0", 4), gpus("n1", 4))).after(SETTLE).then(bound("g", 5))
        .then(stage -> assertThat(gpusPerMember(stage, 5)).containsExactlyInAnyOrder(2, 2, 2, 1, 1)).run();
  }

  @Test
  void aMinimumThatFitsMemberByMemberKeepsItsDevices() {
    withAlternatives(cluster(node("n")).with(gpus("n", 4), group("g", 2)), 0, 3).after(SETTLE).then(bound("g", 2))
        .then(stage -> assertThat(gpusPerMember(stage, 3)).containsExactly(2, 2, 0)).run();
  }

  @Test
  void theMessageCountsTheMembersThatFitTogether() {
    gangOf(5, cluster(node("n")).with(gpus("n", 4))).after(SETTLE).then(bound("g", 0))
        .then(stage -> assertThat(stage.pod("g0")).isPendingBecause("needs 5 pods, but only 4 fit", "pod g4: "))
        .then(stage -> assertThat(gpusPerMember(stage, 5)).containsOnly(0)).run();
  }

  @Test
  void aHeadLeavesTheDeviceThatOnlyItsWorkerNeeds() {
    withTwoModels().with(group("g", 2), claim("head", "gpu", 1), claim("worker", "new", 1))
        .arrives(member("g0", "head"), member("g1", "worker")).after(SETTLE).then(bound("g", 2))
        .then(stage -> assertThat(stage.devicesAllocatedTo("head")).containsExactly("n/d1")).run();
  }

  @Test
  void anExtendedResourceLeavesTheDeviceThatOnlyAnotherMemberNeeds() {
    withTwoModels().with(group("g", 2), deviceClass("any", "example.com/gpu"), claim("worker", "new", 1))
        .arrives(pod("g0").priority(10).podGroupName("g").request("example.com/gpu", "1"), member("g1", "worker")).after(SETTLE)
        .then(bound("g", 2)).then(stage -> assertThat(stage.devicesAllocatedTo("worker")).containsExactly("n/d0")).run();
  }

  @Test
  void aClaimThatMembersOfOneNodeShareIsAllocatedAnewOnce() {
    withTwoModels().with(group("g", 3), claim("shared", "gpu", 1), claim("worker", "new", 1))
        .arrives(member("g0", "shared"), member("g1", "shared"), member("g2", "shared", "worker")).after(SETTLE).then(bound("g", 3))
        .then(stage -> assertThat(stage.devicesAllocatedTo("shared")).containsExactly("n/d1")).run();
  }

  /** The shared claim would move to the second device of the first node, which the member on the other node cannot reach. */
  @Test
  void aClaimThatAMemberOnAnotherNodeSharesKeepsItsDevice() {
    cluster(node("n0").hostname(), node("n1").hostname())
        .with(model(deviceClass("new"), "new"), slice("n0", ofModel("d0", "old")), group("g", 3))
        .with(slice("fabric", ofModel("d0", "new")).edit().editSpec().withNodeName(null).withAllNodes(true).endSpec().build())
        .with(claim("shared", "gpu", 1), claim("worker", "new", 1))
        .arrives(DevicePreemptions.only("n0", member("g0", "shared")), DevicePreemptions.only("n1", member("g1", "shared")),
            DevicePreemptions.only("n0", member("g2", "worker")))
        .after(SETTLE).then(bound("g", 0)).then(stage -> assertThat(stage.pod("g0")).isPendingBecause("only 2 fit")).run();
  }

  @Test
  void eachRackIsTriedWithItsMembersTogether() {
    Scenario racks = cluster(Gangs.racks(1, 1, 1)).gate(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true)
        .with(gpus("a0", 3), gpus("b0", 4), gpus("c0", 5), Gangs.in(Gangs.RACK, group("g", 4)));
    withAlternatives(racks, 0, 4).after(SETTLE).then(bound("g", 4))
        .then(stage -> assertThat(Gangs.domains(stage, "g", Gangs.RACK)).singleElement().isIn("b", "c")).run();
  }

  @Test
  void boundMembersKeepTheirDevices() {
    Scenario running = gangOf(2, cluster(node("n")).with(gpus("n", 5))).after(SETTLE).then(bound("g", 2))
        .when("the minimum rises", stage -> stage.update(group("g", 4)));
    withAlternatives(running, 2, 4).after(SETTLE).then(bound("g", 2))
        .then(stage -> assertThat(gpusPerMember(stage, 4)).containsExactly(2, 2, 0, 0)).run();
  }

  @Test
  void aGangThatFitsTheFreeDevicesEvictsNoPod() {
    gangOf(4, withLowerPods(4, cluster(node("n")).with(gpus("n", 8)))).after(SETTLE).then(bound("g", 4)).then(evicted()).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGangEvictsOnlyForItsSmallerAlternativesAndHoldsThese(boolean restarts) {
    Scenario waiting = gangOf(4, withLowerPods(6, cluster(node("n")).with(gpus("n", 8)))).after(Duration.ofSeconds(1));
    if (restarts) {
      waiting.when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(Duration.ofSeconds(1));
    }
    waiting.with(claims("thief")).arrives(meek("thief", 10, "thief"))
        .after(VICTIMS_ARE_GONE).after(SETTLE).then(evicted("low0", "low1")).then(bound("g", 4)).then(bound("thief", 0)).run();
  }

  @Test
  void devicesThatAreHeldForAnotherPreemptorStayHeld() {
    Scenario held = cluster(node("n").cpu("2")).with(gpus("n", 6), claim("first", "gpu", 2)).running(DevicePreemptions.slow("low").on("n"))
        .arrives(user("first", 10, "first").cpu("2")).then(stage -> assertThat(stage.pod("first")).isNominatedTo("n"));
    gangOf(4, held).after(SETTLE).then(bound("g", 4)).then(stage -> assertThat(gpusPerMember(stage, 4)).containsOnly(1))
        .after(DevicePreemptions.SLOW).then(stage -> assertThat(stage.devicesAllocatedTo("first")).containsExactly("n/d0", "n/d1")).run();
  }

  /** Each member alone takes a few steps. Finding out that nine do not fit eight GPUs takes more than a thousand. */
  private static Scenario hastyNodeWith(int gpus) {
    var args = DynamicResourcesArgs.from(Map.of("filterTimeout", "1ms"));
    return cluster(node("n")).with(gpus("n", gpus))
        .profile(profile -> profile.replace(DynamicResources.NAME, DynamicResources.factory(args)));
  }

  @Test
  void aJointSearchThatTimesOutSaysThatItGaveUp() {
    gangOf(9, hastyNodeWith(8)).after(SETTLE).then(bound("g", 0))
        .then(stage -> assertThat(stage.pod("g0")).isPendingBecause("timed out trying to allocate devices", "a placement may exist")).run();
  }

  @Test
  void aJointSearchThatTimesOutDoesNotKeepTheGangFromPreempting() {
    Scenario mostlyUsed = hastyNodeWith(18).with(claim("low", "gpu", 10)).arrives(user("low", 0, "low")).after(SETTLE);

    gangOf(9, mostlyUsed).after(VICTIMS_ARE_GONE).after(SETTLE).then(evicted("low")).then(bound("g", 9)).run();
  }

  /** If the shared claim were allocated anew, it would get the local link, and no member would hold the old GPU. */
  @Test
  void aClaimThatMembersOfTwoNodesShareKeepsItsHeldDevice() {
    ResourceSlice first = slice("a", ofModel("d0", "new")).edit().editSpec().withNodeName("n0").endSpec().build();
    ResourceSlice second = slice("b", ofModel("d0", "fabric")).edit().editSpec().withNodeName(null).withAllNodes(true).endSpec().build();

    cluster(node("n0").hostname(), node("n1").hostname().cpu("2")).running(DevicePreemptions.slow("low").on("n1"))
        .with(first, second, slice("n0", ofModel("d0", "old"), ofModel("d1", "local")), group("g", 3))
        .with(model(deviceClass("new"), "new"), model(deviceClass("old"), "old"), model(deviceClass("link"), "fabric", "local"))
        .with(claim("head", "gpu", 1), claim("shared", "link", 1), claim("worker", "new", 1), claim("thief", "old", 1))
        .arrives(DevicePreemptions.only("n0", member("g0", "head", "shared")),
            DevicePreemptions.only("n1", member("g1", "shared").cpu("2")),
            DevicePreemptions.only("n0", member("g2", "worker")))
        .after(SETTLE).arrives(meek("thief", 10, "thief")).after(DevicePreemptions.SLOW).then(bound("g", 3)).then(bound("thief", 0))
        .then(stage -> assertThat(stage.devicesAllocatedTo("shared")).containsExactly("b/d0")).run();
  }
}
