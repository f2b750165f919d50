package io.berth.opsche.scenarios;

import static io.berth.opsche.enforce.PlanState.EVICTING;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.dynamicresources.DeviceHolds;
import io.berth.dynamicresources.internal.DynamicResourcesInvariants;
import io.berth.framework.FeatureGates;
import io.berth.opsche.config.Mode;
import io.berth.opsche.enforce.PlanObserver;
import io.berth.opsche.enforce.PlanState;
import io.berth.profile.DefaultProfile;
import io.berth.resize.plugins.Backfill;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.DeviceFixtures;
import io.berth.testkit.Fixtures;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacity;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pod needs both devices of n1, so the pod that has one of them must move to n2. */
@Tag("devices")
class PlannedClaimsScenarioTest {
  private final PlanWorld w = new PlanWorld();
  private ResourceClaimController controller;

  private void startEmpty(boolean gate) {
    w.gates = w.gates.with(FeatureGates.DRA_PREEMPTION, gate);
    w.start(node("n1"), node("n2"));
    controller = ResourceClaimController.on(w.world.time(), w.world.cluster());
    controller.start();
    w.world.cluster().create(DeviceFixtures.deviceClass("gpu"));
  }

  private void start(boolean gate) {
    startEmpty(gate);
    publish("n1", "a", "b");
    w.workload(claiming("small", 1, "10"), "").after(5);
    publish("n2", "a");
    w.create(claiming("big", 2, "10")).after(5);
  }

  private void publish(String node, String... devices) {
    w.world.cluster().create(
        DeviceFixtures.slice(node, Arrays.stream(devices).map(PlannedClaimsScenarioTest::device).toArray(Device[]::new)));
  }

  private static Device device(String name) {
    return new DeviceBuilder().withName(name).withAllowMultipleAllocations(true)
        .addToCapacity("mem", new DeviceCapacity(null, new Quantity("10"))).build();
  }

  private PodFixture claiming(String name, long count, String memory) {
    w.world.cluster().create(new ResourceClaimTemplateBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata()
        .withNewSpec().withNewSpec().withNewDevices().addNewRequest().withName("gpu")
        .withNewExactly().withDeviceClassName("gpu").withAllocationMode("ExactCount").withCount(count)
        .withNewCapacity().addToRequests("mem", new Quantity(memory)).endCapacity().endExactly()
        .endRequest().endDevices().endSpec().endSpec().build());
    return pod(name).podResourceClaims(new PodResourceClaim("gpu", null, name));
  }

  @Test
  void aPlannedPodTakesTheDevicesOfANodeThatJoins() {
    start(true);
    w.world.cluster().create(node("n3").hostname().obj());
    w.after(0.5);
    controller.stop();
    publish("n3", "a", "b");

    assertThat(w.after(11).nodesOf("big")).containsExactly("n3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSharedNodeKeepsThePlannedPodsDeviceWithAndWithoutTheGate(boolean gate) {
    w.args.shareNodes(true);
    startEmpty(gate);
    w.world.cluster().create(node("n3").hostname().cpu("8").obj());
    w.world.cluster().create(node("n4").hostname().cpu("2").obj());
    publish("n3", "a");
    w.workload(pod("web").cpu("2"), "n3").after(5).create(claiming("big", 1, "10").cpu("7")).after(1);
    w.create(claiming("small", 1, "10")).settle();

    assertThat(w.nodesOf("big")).containsExactly("n3");
  }

  @Test
  void noPodIsPreemptedForTheDevicesOfAVictimWhoseWinnerHasStartedElsewhere() {
    startEmpty(true);
    publish("n1", "a", "b");
    publish("n2", "a");
    w.create(claiming("victim", 2, "10")).after(1).create(claiming("low", 1, "10")).after(5);
    w.create(claiming("winner", 2, "10").priority(9)).world.cluster().create(node("n3").hostname().obj());
    publish("n3", "a", "b");
    w.after(5);
    controller.stop();
    w.after(10).create(pod("later").priority(5).request("deviceclass.resource.kubernetes.io/gpu", "1")).after(5);

    assertThat(w.world.removed()).containsExactly("victim");
  }

  @Test
  void noPodIsMovedForTheDevicesOfATerminatingPod() {
    startEmpty(true);
    publish("n1", "a", "b");
    w.create(claiming("old", 2, "10")).after(5);
    w.world.cluster().create(node("n3").hostname().obj());
    publish("n3", "a", "b");
    w.workload(claiming("small", 1, "10"), "").after(5);
    publish("n2", "a");

    assertThat(w.delete("old").create(claiming("big", 2, "10")).settle().nodesOf("big")).containsExactly("n1");
    assertThat(w.evicted()).isEmpty();
  }

  @Test
  void evictionsLastUntilTheClaimsAreReleasedAndTheDevicesAreHeld() {
    start(true);
    controller.stop();
    assertThat(w.after(15).world.cluster().pod("small-0")).isNull();
    assertThat(w.plugin.state()).isEqualTo(EVICTING);
    assertThat(DeviceHolds.of(w.handle).all()).singleElement().satisfies(hold -> assertThat(hold.devices()).hasSize(2));

    controller.start();
    assertThat(w.settle().firstEnd()).isEqualTo("done: ");
    assertThat(w.nodesOf("big")).containsExactly("n1");
    assertThat(w.nodesOf("small")).containsExactly("n2");
  }

  @Test
  void aPodOfAProfileWithoutPlansLeavesTheDevicesOfAReplacementThatDoesNotExistYet() {
    w.otherProfiles = List.of(DefaultProfile.builder("other").build());
    w.args.replacementTimeout(Duration.ofSeconds(30));
    w.observer = event -> w.replicaSets.stop();
    start(true);
    assertThat(w.after(15).nodesOf("small")).isEmpty();

    w.create(claiming("thief", 1, "10").schedulerName("other")).create(pod("plain").schedulerName("other")
        .nodeSelector("kubernetes.io/hostname", "n2")).after(1);
    assertThat(w.world.cluster().pod("thief").getSpec().getNodeName()).isNullOrEmpty();
    assertThat(w.nodesOf("plain")).containsExactly("n2");

    w.observer = PlanObserver.NONE;
    w.replicaSets.start();
    assertThat(w.settle().firstEnd()).isEqualTo("done: ");
    assertThat(w.nodesOf("small")).containsExactly("n2");
  }

  @Test
  void aPodOfAProfileWithoutPlansLeavesTheDevicesOfAReplacementThatHasNoClaimYet() {
    w.otherProfiles = List.of(DefaultProfile.builder("other").build());
    w.args.replacementTimeout(Duration.ofSeconds(30));
    startEmpty(true);
    publish("n1", "a", "b");
    w.workload(claiming("small", 1, "10"), "").create(claiming("thief", 1, "10").schedulerName("other").schedulingGates("later")).after(5);
    publish("n2", "a");
    w.observer = event -> w.replicaSets.stop();
    w.create(claiming("big", 2, "10")).after(20);
    w.observer = PlanObserver.NONE;
    controller.stop();
    w.replicaSets.start();
    w.after(1);

    w.world.cluster().update(w.world.cluster().pod("thief").edit().editSpec().withSchedulingGates(List.of()).endSpec().build());
    assertThat(w.after(1).world.cluster().pod("thief").getSpec().getNodeName()).isNullOrEmpty();

    controller.start();
    assertThat(w.settle().firstEnd()).isEqualTo("done: ");
    assertThat(w.nodesOf("small")).containsExactly("n2");
  }

  @Tag("slow")
  @Test
  void theWinnerKeepsItsDevicesAfterThePlansTimeOut() {
    start(true);
    controller.stop();

    assertThat(w.after(61).firstEnd()).contains("still waiting for claim default/small-0");
    assertThat(DeviceHolds.of(w.after(600).handle).all()).hasSize(1);
    controller.start();
    assertThat(DeviceHolds.of(w.after(30).holdsNothing().handle).all()).isEmpty();
  }

  @Test
  void theClaimOfAVictimWhoseEvictionFailsIsNoLongerAwaited() {
    w.observer = event -> w.world.faults().arm(WriteFault.failing().on(Verb.EVICT));
    start(true);

    assertThat(w.after(15).firstEnd()).contains("pod default/small-0 could not be evicted");
    assertThat(DynamicResourcesInvariants.outstanding(w.handle, "n1")).isEmpty();
  }

  @Test
  void withoutTheGateNoPodWithAClaimIsMoved() {
    start(false);
    assertThat(w.settle().firstEnd()).startsWith("no plan");
    assertThat(w.world.removed()).isEmpty();
  }

  /** In the queue's order both pods of 4 would share a device, and only one pod of 6 would fit. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void podsWithDevicesArriveOnANodeInThePlansOrder(int priorityOfFour) {
    w.args.mode(Mode.PERIODIC);
    w.solver = PlanWorld.proposing("whole-0>n2", "six-0>n1", "six-1>n1", "four-0>n1", "four-1>n1");
    w.profile = builder -> builder.disable("DefaultPreemption");
    startEmpty(true);
    publish("n1", "a", "b");
    w.workload(claiming("whole", 2, "10"), "").after(1);
    publish("n2", "a", "b");
    w.workload(claiming("six", 1, "6"), "", "").after(1);
    w.workload(claiming("four", 1, "4").priority(priorityOfFour).nodeSelector("kubernetes.io/hostname", "n1"), "", "");

    assertThat(w.after(60).firstEnd()).isEqualTo("done: ");
    assertThat(w.settle().nodesOf("six")).containsExactly("n1", "n1");
  }

  @Test
  void aGangWithUnequalClaimsGetsTheDevicesThatMovesFree() {
    w.gates = w.gates.with(FeatureGates.GENERIC_WORKLOAD, true);
    startEmpty(true);
    publish("n1", "a", "b", "c");
    w.workload(claiming("small", 1, "10"), "").after(5);
    publish("n2", "a");
    w.world.cluster().create(Gangs.group("g", 2));
    w.create(claiming("one", 1, "10").podGroupName("g").nodeSelector("kubernetes.io/hostname", "n1"))
        .create(claiming("two", 2, "10").podGroupName("g")).settle();
    assertThat(List.of("one", "two", "small")).flatMap(w::nodesOf).containsExactly("n1", "n1", "n2");
    assertThat(w.states()).containsOnlyOnce(EVICTING).contains(PlanState.DONE);
  }

  @Tag("slow")
  @Test
  void aGangTakesTheDomainWhoseDevicesNeedTheFewestMoves() {
    w.gates = w.gates.with(FeatureGates.GENERIC_WORKLOAD, true).with(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true);
    startEmpty(true);
    w.world.cluster().create(node("n3").hostname().obj());
    publish("n1", "a", "b");
    w.workload(claiming("pair", 1, "10"), "", "").after(5);
    publish("n2", "a", "b");
    w.workload(claiming("single", 1, "10"), "").after(5);
    w.world.cluster().create(node("n4").hostname().obj());
    publish("n3", "a");
    publish("n4", "a");
    w.world.cluster().create(Fixtures.podGroup("g", 1).topologyKey("kubernetes.io/hostname").obj());
    assertThat(w.create(claiming("big", 2, "10").podGroupName("g")).settle().nodesOf("big")).containsExactly("n2");
  }

  @Tag("slow")
  @Test
  void noPlanIsMadeForDevicesThatAreHeldForAJob() {
    w.args.mode(Mode.PERIODIC);
    w.profile = builder -> builder.enable(Backfill.NAME, Backfill.factory());
    startEmpty(true);
    publish("n1", "a", "b");
    w.create(claiming("ending", 1, "10").restartPolicy("Never")).after(5).create(claiming("large", 2, "10")).after(360).events.clear();

    assertThat(w.create(claiming("small", 1, "10")).after(60).nodesOf("small")).containsExactly("");
    assertThat(w.states()).containsExactly(PlanState.SOLVING, PlanState.NO_PLAN);
  }
}
