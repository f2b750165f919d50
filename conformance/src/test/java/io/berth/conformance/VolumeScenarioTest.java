package io.berth.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.ExtensionPoint;
import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.plugins.DefaultPlugins;
import io.berth.plugins.volumes.VolumePlugins;
import io.berth.profile.DefaultProfile;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.scheduler.Scheduler;
import io.berth.scheduler.SchedulerBuilder;
import io.berth.simulator.Controller;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.WriteInterceptor.WriteDecision;
import io.berth.simulator.WriteInterceptor.WriteRequest;
import io.berth.simulator.controllers.VolumeController;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacityBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The volume plugins with the engine and the simulated controllers, mostly on cases that were reported against kube-scheduler. */
@Tag("plugins")
class VolumeScenarioTest {
  private static final String DRIVER = "disk.example.com";
  private static final String HOST = "kubernetes.io/hostname";

  private final VirtualTime time = VirtualTime.startingAt(Instant.parse("2026-01-01T00:00:00Z"), 1_000_000);
  private Predicate<WriteRequest> refused = request -> false;
  private final InMemoryCluster cluster = InMemoryCluster.builder(time, time.executor()).admission(true)
      .writeInterceptor(request -> refused.test(request) ? new WriteDecision.Fail("refused") : WriteDecision.PROCEED).build();
  private final Controller controller = VolumeController.on(time, cluster);
  private final Scheduler scheduler = scheduler(DefaultProfile.profile());

  private Scheduler scheduler(Profile profile) {
    return builder(profile).build();
  }

  private SchedulerBuilder builder(Profile profile) {
    return Scheduler.builder().cluster(cluster).timers(time).schedulingExecutor(time.executor()).workExecutor(time.executor())
        .random(new Random(1)).profile(profile);
  }

  private void create(HasMetadata... objects) {
    cluster.createAll(List.of(objects));
    time.runUntil(time.now().plusSeconds(30));
  }

  private static Node node(String name, String host) {
    return new NodeBuilder().withNewMetadata().withName(name).addToLabels(HOST, host).endMetadata()
        .withNewStatus().addToAllocatable("cpu", new Quantity("4")).endStatus().build();
  }

  private static CSINode limit(String node, int count) {
    return new CSINodeBuilder().withNewMetadata().withName(node).endMetadata().withNewSpec().addNewDriver().withName(DRIVER)
        .withTopologyKeys(HOST).withNewAllocatable(count).endDriver().endSpec().build();
  }

  private static StorageClass delayedClass(String provisioner) {
    return new StorageClassBuilder().withNewMetadata().withName("c").endMetadata().withProvisioner(provisioner)
        .withVolumeBindingMode("WaitForFirstConsumer").build();
  }

  private static PersistentVolume volume(String name, String size, String host) {
    return new PersistentVolumeBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec().withStorageClassName("c")
        .withAccessModes("ReadWriteOnce").addToCapacity("storage", new Quantity(size)).withNewNodeAffinity().withNewRequired()
        .addNewNodeSelectorTerm().addNewMatchExpression().withKey(HOST).withOperator("In").withValues(host).endMatchExpression()
        .endNodeSelectorTerm().endRequired().endNodeAffinity().endSpec().build();
  }

  private static PersistentVolumeClaim claim(String name) {
    return new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata().withNewSpec()
        .withStorageClassName("c").withAccessModes("ReadWriteOnce")
        .withNewResources().addToRequests("storage", new Quantity("3Gi")).endResources().endSpec().build();
  }

  private static Pod pod(String name, String... claims) {
    List<Volume> volumes =
        Stream.of(claims).map(claim -> new VolumeBuilder().withName(claim).withNewPersistentVolumeClaim(claim, null).build())
            .toList();
    return new PodBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata().withNewSpec().withVolumes(volumes)
        .withTerminationGracePeriodSeconds(0L).addNewContainer().withName("c").withImage("i").endContainer().endSpec().build();
  }

  private Pod stored(String pod) {
    return Objects.requireNonNull(cluster.pod(pod));
  }

  private String nodeOf(String pod) {
    return Objects.toString(stored(pod).getSpec().getNodeName(), "");
  }

  private String volumeOf(String claim) {
    return Objects.toString(Objects.requireNonNull(cluster.get(claim(claim))).getSpec().getVolumeName(), "");
  }

  private String reason(String pod) {
    return stored(pod).getStatus().getConditions().get(0).getMessage();
  }

  private String causes(String pod) {
    return scheduler.explainRejections("default/" + pod).toString();
  }

  @BeforeEach
  void start() {
    controller.start();
    scheduler.start();
  }

  @Test
  void claimsTakeTheSmallestVolumesAndMatchLabelsRatherThanNames() {
    create(node("n1", "host"), delayedClass(""), volume("a", "9Gi", "host"), volume("b", "4Gi", "host"), volume("small", "1Gi", "host"),
        volume("by-name", "3Gi", "n1"), claim("x"), claim("y"), claim("z"));
    create(pod("p", "x"), pod("q", "y"), pod("r", "z"));
    assertThat(Stream.of("x", "y", "z").map(this::volumeOf)).containsExactly("b", "a", "");
    assertThat(Stream.of("p", "q", "r").map(this::nodeOf)).containsExactly("n1", "n1", "");
    assertThat(reason("r")).contains("didn't find available persistent volumes to bind");
  }

  @Test
  void theSecondVolumeStaysAssumedWhenItsWriteFails() {
    create(node("n1", "n1"), delayedClass(""), volume("a", "3Gi", "n1"), volume("b", "3Gi", "n1"), claim("x"), claim("y"), claim("z"));
    List<WriteRequest> failed = new ArrayList<>();
    refused = request -> request.verb() == Verb.UPDATE && request.name().equals("b") && failed.isEmpty() && failed.add(request);
    cluster.create(pod("p", "x", "y"));
    time.runUntil(time.now().plusMillis(1));
    create(pod("q", "z"));
    assertThat(failed).hasSize(1);
    assertThat(Stream.of("p", "q").map(this::nodeOf)).containsExactly("n1", "");
  }

  @Test
  void bothClaimsAreNamedWhenTheSecondVolumeIsLost() {
    create(node("n1", "n1"), delayedClass(""), volume("a", "3Gi", "n1"), volume("b", "3Gi", "n1"), claim("x"), claim("y"));
    refused = request -> request.verb() == Verb.UPDATE && request.name().equals("b");
    create(pod("p", "x", "y"));
    cluster.remove(volume("b", "3Gi", "n1"));
    create();
    assertThat(causes("p")).contains("claim x has volume a", "claim y (3Gi of class c) finds no available volume");
  }

  @Test
  void aVolumeWhoseWriteFailsGoesToAnotherPod() {
    create(node("n1", "n1"), delayedClass(""), volume("a", "3Gi", "n1"), claim("x"), claim("y"));
    refused = request -> request.verb() == Verb.UPDATE && request.name().equals("a");
    create(pod("p", "x"));
    cluster.remove(stored("p"));
    refused = request -> false;
    create(pod("q", "y"));
    assertThat(volumeOf("y")).isEqualTo("a");
  }

  @Test
  void aSecondVolumeForOneClaimBecomesAvailableAgain() {
    controller.stop();
    create(node("n1", "n1"), delayedClass(""), claim("x"), claim("y"));
    String uid = Objects.requireNonNull(cluster.get(claim("x"))).getMetadata().getUid();
    Stream.of("a", "b").forEach(name -> cluster.create(volume(name, "3Gi", "n1").edit()
        .editMetadata().addToAnnotations("pv.kubernetes.io/bound-by-controller", "yes").endMetadata()
        .editSpec().withNewClaimRef().withNamespace("default").withName("x").withUid(uid).endClaimRef().endSpec().build()));
    controller.start();
    create(pod("q", "y"));
    assertThat(Stream.of("x", "y").map(this::volumeOf)).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void aNodeThatIsSeenAfterItsCsiNodeWakesAPodAtTheAttachLimit() {
    create(node("n1", "n1"), limit("n1", 0), limit("n2", 1), delayedClass(DRIVER), claim("x"), pod("p", "x"));
    assertThat(reason("p")).contains("exceed max volume count");
    create(node("n2", "n2"));
    assertThat(nodeOf("p")).isEqualTo("n2");
  }

  @Test
  void aPodWaitsForTheAttachmentOfADeletedPodAndIsWokenByItsEnd() {
    create(node("n1", "n1"), limit("n1", 1), delayedClass(DRIVER), claim("x"), claim("y"));
    create(pod("p", "x"));
    controller.stop();
    cluster.remove(stored("p"));
    create(pod("q", "y"));
    assertThat(reason("q")).contains("exceed max volume count");
    assertThat(causes("q")).contains("has 1 of 1 volumes attached");
    controller.start();
    cluster.list(ResourceKind.of(VolumeAttachment.class)).forEach(cluster::remove);
    create();
    assertThat(nodeOf("q")).isEqualTo("n1");
  }

  @Test
  void aDriverCanKeepPodsOffNodesWithoutIt() {
    create(node("n1", "n1"), delayedClass(DRIVER), claim("x"), new CSIDriverBuilder().withNewMetadata().withName(DRIVER).endMetadata()
        .withNewSpec().withPreventPodSchedulingIfMissing(true).endSpec().build(), pod("p", "x"));
    assertThat(reason("p")).contains(DRIVER + " CSI driver is not installed on the node");
    create(limit("n1", 1));
    assertThat(nodeOf("p")).isEqualTo("n1");
  }

  @Test
  void theNodeIsNominatedDuringTheWaitAndNamedWhenItIsGone() {
    controller.stop();
    create(node("n1", "n1"), delayedClass(DRIVER), claim("x"), pod("p", "x"));
    assertThat(stored("p").getStatus().getNominatedNodeName()).isEqualTo("n1");
    cluster.remove(node("n1", "n1"));
    cluster.create(node("n2", "n2"));
    time.runUntil(time.now().plusSeconds(700));
    assertThat(causes("p")).contains("waits for a volume on node n1, which does not exist");
    controller.start();
    create();
    assertThat(nodeOf("p")).isEqualTo("n2");
  }

  @Test
  void theUserOfAReadWriteOncePodClaimIsPreempted() {
    create(node("n1", "n1"), delayedClass(DRIVER), claim("x").edit().editSpec().withAccessModes("ReadWriteOncePod").endSpec().build(),
        new PriorityClassBuilder().withNewMetadata().withName("high").endMetadata().withValue(10).build(), pod("low", "x"));
    create(pod("equal", "x"));
    assertThat(reason("equal")).contains("ReadWriteOncePod access mode already in-use");
    cluster.remove(stored("equal"));
    create(pod("high", "x").edit().editSpec().withPriorityClassName("high").endSpec().build());
    assertThat(cluster.pod("low")).isNull();
    assertThat(nodeOf("high")).isEqualTo("n1");
  }

  @Test
  void volumesInTwoPlacesAreBothNamed() {
    create(node("n1", "n1"), node("n2", "n2"), volume("a", "3Gi", "n1"), volume("b", "3Gi", "n2"), claim("x"), claim("y"));
    create(pod("p", "x", "y"));
    assertThat(nodeOf("p")).isEmpty();
    assertThat(causes("p")).contains("volume a, which is only reachable from " + HOST + "=n1", "volume b, which is only reachable from");
  }

  @Test
  void aPodBeyondTheCapacityIsGivenBackByTheProvisioner() {
    createNodeWithRoomForOneOfTwoClaims();
    create(pod("p", "x"), pod("q", "y"));
    assertThat(Stream.of("p", "q").map(this::nodeOf)).containsExactly("n1", "");
    assertThat(reason("q")).contains("did not have enough free storage");
  }

  private void createNodeWithRoomForOneOfTwoClaims() {
    create(node("n1", "n1"), delayedClass(DRIVER), claim("x"), claim("y"),
        new CSIDriverBuilder().withNewMetadata().withName(DRIVER).endMetadata().withNewSpec().withStorageCapacity(true).endSpec().build(),
        new CSIStorageCapacityBuilder().withNewMetadata().withNamespace("default").withName("n1").endMetadata().withStorageClassName("c")
            .withNewNodeTopology().addToMatchLabels(HOST, "n1").endNodeTopology().withCapacity(new Quantity("5Gi")).build());
  }

  /** Once the sibling's volume exists, only the published capacity decides. */
  @Test
  void aMemberOfAGangWaitsForStorageUntilTheVolumeOfItsSiblingIsBound() {
    scheduler.close();
    controller.stop();
    builder(DefaultProfile.profile()).featureGates(FeatureGates.defaults().with(FeatureGates.GENERIC_WORKLOAD, true)).build().start();
    createNodeWithRoomForOneOfTwoClaims();
    create(Gangs.group("g", 1), member(pod("p", "x")));
    create(volume("new", "3Gi", "n1").edit().editSpec().withNewClaimRef().withNamespace("default").withName("x").endClaimRef().endSpec()
        .build(), member(pod("q", "y")));
    assertThat(reason("q")).contains("did not have enough free storage");
    cluster.update(Objects.requireNonNull(cluster.get(claim("x"))).edit().editSpec().withVolumeName("new").endSpec()
        .editMetadata().addToAnnotations("pv.kubernetes.io/bind-completed", "yes").endMetadata().build());
    create();
    assertThat(nodeOf("p")).isEqualTo("n1");
    assertThat(stored("q").getStatus().getNominatedNodeName()).isEqualTo("n1");
  }

  private static Pod member(Pod pod) {
    return pod.edit().editSpec().withNewSchedulingGroup("g").endSpec().build();
  }

  @Test
  void anEphemeralClaimIsCreatedAndDeletedWithItsPod() {
    create(node("n1", "n1"), delayedClass(DRIVER), pod("p").edit().editSpec().addNewVolume().withName("tmp").withNewEphemeral()
        .withNewVolumeClaimTemplate().withSpec(claim("").getSpec()).endVolumeClaimTemplate().endEphemeral().endVolume().endSpec().build());
    assertThat(nodeOf("p")).isEqualTo("n1");
    assertThat(volumeOf("p-tmp")).startsWith("pvc-");
    cluster.remove(stored("p"));
    create();
    assertThat(cluster.get(claim("p-tmp"))).isNull();
    assertThat(cluster.list(ResourceKind.of(PersistentVolume.class))).isEmpty();
    assertThat(cluster.list(ResourceKind.of(VolumeAttachment.class))).isEmpty();
  }

  @Test
  void aPodThatIsPreemptedAfterItsVolumeWasRequestedIsDeleted() {
    controller.close();
    create(node("n1", "n1"), delayedClass(DRIVER),
        new PriorityClassBuilder().withNewMetadata().withName("urgent").endMetadata().withValue(1000).build(),
        withThreeCpus(pod("low", "x")), claim("x"));
    assertThat(nodeOf("low")).as("it waits in PreBind for its volume").isEmpty();

    create(withThreeCpus(pod("high")).edit().editSpec().withPriorityClassName("urgent").endSpec().build());

    assertThat(nodeOf("high")).isEqualTo("n1");
    assertThat(cluster.pod("low")).isNull();
  }

  private static Pod withThreeCpus(Pod pod) {
    return pod.edit().editSpec().editFirstContainer().withNewResources().addToRequests("cpu", new Quantity("3")).endResources()
        .endContainer().endSpec().build();
  }

  @Test
  void withoutStorageObjectsTheReasonNamesTheKindsAndTheFirstObjectWakesThePod() {
    create(node("n1", "n1"), pod("p", "x"));
    assertThat(reason("p")).contains("there are no PersistentVolumeClaims, PersistentVolumes, StorageClasses");
    create(delayedClass(DRIVER), claim("x"));
    assertThat(nodeOf("p")).isEqualTo("n1");
  }

  @Test
  void disablingTheGuardDisablesTheVolumePlugins() {
    Stream.of(DefaultProfile.builder("s").disable("UnsupportedVolumes").build(),
        DefaultProfile.profile().toBuilder().disableAt(ExtensionPoint.PRE_FILTER, "UnsupportedVolumes").build(), DefaultPlugins.profile())
        .forEach(profile -> assertThat(profile.plugins()).extracting(Profile.EnabledPlugin::name)
            .doesNotContainAnyElementsOf(VolumePlugins.names()));
  }
}
