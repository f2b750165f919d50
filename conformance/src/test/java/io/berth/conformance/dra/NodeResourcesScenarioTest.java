package io.berth.conformance.dra;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.device;
import static io.berth.testkit.DeviceFixtures.deviceClass;
import static io.berth.testkit.DeviceFixtures.selecting;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofMinutes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.opsche.PaperSettings;
import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.opsche.Opsche;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableResourceBuilder;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Berth's own features beside claims that take CPUs. A node has eight CPUs, and publishes them as four cores of two. */
class NodeResourcesScenarioTest {
  private static final String LEFT_ALONE = "its claims take CPUs or memory of its node";

  private static Scenario nodes(String... names) {
    NodeFixture[] nodes = List.of(names).stream().map(name -> node(name).cpu("8").hostname()
        .declaredFeatures("DRAExtraNodeAllocatableResources")).toArray(NodeFixture[]::new);
    Scenario scenario = Scenario.withNodes(nodes).strict().inThisOrderOnly().withClaimController()
        .gate(FeatureGates.DRA_NODE_ALLOCATABLE_RESOURCES, true).gate(FeatureGates.DRA_PREEMPTION, true).with(deviceClass("core"));
    for (String name : names) {
      scenario.with(slice(name, IntStream.range(0, 4).mapToObj(NodeResourcesScenarioTest::core).toArray(Device[]::new)));
    }
    return scenario;
  }

  private static Device core(int number) {
    Device core = device("core-" + number);
    core.setNodeAllocatableResources(
        Map.of("cpu", new NodeAllocatableResourceBuilder().withNewMapping().withDeviceMultiplier(new Quantity("2")).endMapping().build()));
    return core;
  }

  private static Scenario queues(KaiQueue... queues) {
    return GpuCluster.withPlugins(nodes("n1")).with(queues);
  }

  private static KaiQueue queue(String name, int cpus) {
    return KaiQueue.of(name, "").withQuota("cpu", 1000 * cpus).withLimit("gpu", -1).withQuota("gpu", -1);
  }

  private static PodFixture of(String queue, String name) {
    return pod(name).label(GpuCluster.QUEUE, queue);
  }

  private static String message(Stage stage, String pod) {
    return requireNonNull(stage.cluster().pod(pod)).getStatus().getConditions().stream()
        .filter(condition -> condition.getType().equals("PodScheduled")).map(PodCondition::getMessage).collect(Collectors.joining());
  }

  private static Consumer<Stage> bound(String... names) {
    return stage -> assertThat(stage.cluster().list(ResourceKind.PODS).stream()
        .filter(pod -> pod.getSpec().getNodeName() != null && !pod.isMarkedForDeletion()).map(pod -> pod.getMetadata().getName()))
        .containsExactlyInAnyOrder(names);
  }

  @Test
  void aPodStartsAsSoonAsTheCpusOfItsCoresAreFree() {
    nodes("n1").with(claim("cores", "core", 2)).running(pod("plain").cpu("6").on("n1")).arrives(pod("pinned").claims("cores"))
        .then(stage -> assertThat(message(stage, "pinned")).contains("Insufficient cpu"))
        .when("the other pod ends", stage -> stage.delete("plain")).after(ofMinutes(1)).then(bound("pinned")).run();
  }

  @Test
  void aClassThatSelectsNoSuchDeviceKeepsItsReclaim() {
    var others =
        slice("n1", "port").edit().editMetadata().withName("others").endMetadata().editSpec().withDriver("nic.example.com").endSpec();
    queues(queue("a", 8), queue("b", 0)).with(others.build(), selecting(deviceClass("nic"), "device.driver == 'nic.example.com'"))
        .with(claim("nic", "nic", 1)).arrives(of("b", "borrower").cpu("8")).after(ofMinutes(3))
        .arrives(of("a", "owner").cpu("4").claims("nic")).after(ofMinutes(3)).then(bound("owner")).run();
  }

  @Test
  void aQueuesLimitCountsTheCores() {
    queues(queue("a", 5).withLimit("cpu", 5000)).with(claim("first", "core", 2), claim("second", "core", 1))
        .arrives(of("a", "first").claims("first"), of("a", "second").claims("second"))
        .after(ofMinutes(1)).then(bound("first")).then(stage -> assertThat(message(stage, "second")).contains("over its CPU limit"))
        .arrives(of("a", "plain").cpu("2")).then(stage -> assertThat(stage.pod("plain")).isHeldBecause("limit"))
        .when("the first ends", stage -> stage.delete("first")).after(ofMinutes(2)).then(bound("second", "plain")).run();
  }

  @Test
  void aGangThatExceedsTheNodeOnlyWithItsCoresDoesNotStart() {
    var gang = KaiPodGroup.of("default", "gang", "a").withSpec(new KaiPodGroup.Spec("a", null, null, 2, null, null, null));
    queues(queue("a", 20)).with(gang, claim("c0", "core", 2), claim("c1", "core", 2))
        .arrives(of("a", "m0").cpu("1").claims("c0").annotation("pod-group-name", "gang"),
            of("a", "m1").cpu("1").claims("c1").annotation("pod-group-name", "gang"))
        .after(ofMinutes(1)).then(bound()).run();
  }

  @Test
  void aVictimOfAReclaimCountsWithItsCores() {
    queues(queue("a", 8), queue("b", 0)).with(claim("cores", "core", 4)).arrives(of("b", "borrower").claims("cores")).after(ofMinutes(3))
        .arrives(of("a", "owner").cpu("4")).after(ofMinutes(3)).then(bound("owner")).run();
  }

  @Test
  void aQueuesPodWithCoresEvictsNothingAndHoldsNothingAndSaysSo() {
    queues(queue("a", 8), queue("b", 0)).with(claim("cores", "core", 3))
        .arrives(of("b", "borrower").cpu("3"), of("a", "low").cpu("3").priority(1)).after(ofMinutes(3))
        .arrives(of("a", "pinned").cpu("1").priority(50).claims("cores")).after(ofMinutes(30))
        .then(stage -> assertThat(message(stage, "pinned")).contains(LEFT_ALONE))
        .arrives(of("b", "later").cpu("2")).then(bound("borrower", "low", "later")).run();
  }

  /** Each node has a replica of four CPUs, so one move would make room for a pod of eight. */
  private static Scenario fragmented(PodFixture second) {
    PodFixture first = pod("first").cpu("4").nodeSelector("kubernetes.io/hostname", "n1");
    return nodes("n1", "n2").with(claim("two", "core", 2), claim("four", "core", 4))
        .using(Opsche.NAME, Opsche.factory(PaperSettings.args().build()))
        .arrives(first)
        .when("a node is closed", stage -> stage.changeNode("n1", node -> node.editOrNewSpec().withUnschedulable(true).endSpec()))
        .arrives(second.ownerReference("apps/v1", "ReplicaSet", "second"))
        .when("it is opened", stage -> stage.changeNode("n1", node -> node.editOrNewSpec().withUnschedulable(false).endSpec()))
        .after(ofMinutes(20));
  }

  private static void movedNothing(Stage stage) {
    assertThat(stage.cluster().list(ResourceKind.PODS)).noneMatch(Pod::isMarkedForDeletion);
    bound("first", "second").accept(stage);
  }

  @Test
  void aPlanMovesAPlainReplicaInTheseStories() {
    fragmented(pod("second").cpu("4")).arrives(pod("large").cpu("8")).after(ofMinutes(2))
        .then(stage -> assertThat(stage.world().removed()).hasSize(1)).run();
  }

  @Test
  void aPlanDoesNotMoveAPodWithCores() {
    fragmented(pod("second").claims("two")).arrives(pod("large").cpu("8")).after(ofMinutes(2)).then(NodeResourcesScenarioTest::movedNothing)
        .run();
  }

  @Test
  void aPlanMovesNothingForAPodWithCores() {
    fragmented(pod("second").cpu("4")).arrives(pod("large").claims("four")).after(ofMinutes(2))
        .then(NodeResourcesScenarioTest::movedNothing)
        .then(stage -> assertThat(message(stage, "large")).contains(LEFT_ALONE)).run();
  }
}
