package io.berth.conformance.custom;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.podGroup;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.berth.conformance.GpuCluster;
import io.berth.conformance.opsche.PaperSettings;
import io.berth.framework.usage.CountedResource;
import io.berth.opsche.Opsche;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.testkit.Fixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Counted resources in racks, those that leases hold beyond their pods, and the turns of jobs that lack them. */
final class HeldResourceScenarioTest {
  private static final Duration WIPE = ofSeconds(90);
  private static final Duration SOON = ofSeconds(15);

  private static NodeFixture inRack(String rack, String name) {
    return node(name).cpu("4").hostname().label(Drives.RACK, rack);
  }

  private static PodFixture needing(int drives, String name) {
    return pod(name).label(Drives.LABEL, Integer.toString(drives)).cpu("1");
  }

  private static PodFixture job(int drives, String name, String queue) {
    return needing(drives, name).label(GpuCluster.QUEUE, queue).restartPolicy("Never");
  }

  private static Scenario racks(int capacity, NodeFixture... nodes) {
    return Drives.IN_RACKS.addTo(Scenario.withNodes(nodes), capacity, WIPE);
  }

  private static Consumer<Stage> isOn(String pod, String node) {
    return stage -> assertThat(stage.pod(pod)).isOn(node);
  }

  private static Consumer<Stage> waits(String pod, String because) {
    return stage -> assertThat(stage.pod(pod)).isPendingBecause(because);
  }

  private static Consumer<Stage> lacksDrives(String pod) {
    return waits(pod, "Insufficient Drives");
  }

  private static Consumer<Stage> ends(String name) {
    return stage -> stage.cluster().remove(pod(name).obj());
  }

  private static void crash(Stage stage) {
    stage.crashScheduler().startScheduler();
  }

  @Test
  void theNodesOfARackShareItsDrivesAndANodeWithoutARackHasNone() {
    racks(2, inRack("a", "a1"), inRack("a", "a2"), inRack("b", "b1"), node("bare").cpu("4")).running(needing(2, "holder").on("a1"))
        .arrives(needing(2, "first"), needing(1, "second")).then(isOn("first", "b1")).then(lacksDrives("second"))
        .when("the node joins a rack",
            stage -> stage.changeNode("bare", node -> node.editMetadata().addToLabels("rack", "c").endMetadata()))
        .after(SOON).then(isOn("second", "bare")).run();
  }

  @Test
  void aGangFindsTheRacksThatSuitItsMembers() {
    racks(2, inRack("a", "a1"), inRack("a", "a2"), inRack("b", "b1")).withPodGroups(podGroup("gang", 2))
        .running(needing(1, "holder").on("b1")).arrives(needing(1, "m1").podGroupName("gang"), needing(2, "m2").podGroupName("gang"))
        .then(isOn("m1", "b1")).then(stage -> assertThat(stage.pod("m2")).isScheduled()).run();
  }

  @Test
  void anUnreadableCapacityClosesOnlyItsNodeOrRack() {
    NodeFixture[] nodes = {inRack("10G", "bad"), inRack("1", "good")};
    Stream.of(
        Scenario.withNodes(nodes).using(Drives.NAME,
            handle -> CountedResource.onNodes(handle, Drives.NAME, pod -> 1, node -> Long.parseLong(node.labels().get(Drives.RACK)))),
        Scenario.withNodes(nodes).using(Drives.NAME,
            handle -> CountedResource.inDomains(handle, Drives.NAME, Drives.RACK, pod -> 1, Long::parseLong)))
        .forEach(scenario -> scenario.allowPluginExceptions().inThisOrderOnly().arrives(pod("first"), pod("second"))
            .then(isOn("first", "good")).then(waits("second", "the capacity of Drives cannot be read for "))
            .when("it is mended", stage -> stage.changeNode("bad", node -> node.editMetadata().addToLabels("rack", "2").endMetadata()))
            .after(SOON).then(isOn("second", "bad")).run());
  }

  @ParameterizedTest
  @EnumSource
  void aLeaseCountsOnceBesideItsPodAndAloneUntilItIsReleasedAlsoAfterARestart(Drives drives) {
    drives.addTo(Scenario.withNodes(inRack("a", "n1")), 2, WIPE).running(needing(1, "holder").on("n1"))
        .when("drives are attached", Drives::attach).arrives(needing(1, "beside"), needing(1, "next")).then(isOn("beside", "n1"))
        .when("the holder ends", ends("holder")).after(SOON).then(lacksDrives("next"))
        .when("the scheduler crashes", HeldResourceScenarioTest::crash).after(ofMinutes(1)).then(lacksDrives("next"))
        .after(ofSeconds(30)).then(isOn("next", "n1")).run();
  }

  @ParameterizedTest
  @EnumSource
  void aPendingPodMayUseItsOwnLease(Drives drives) {
    drives.addTo(Scenario.withNodes(inRack("a", "n1")), 1, WIPE).with(Drives.lease("uid-own", "n1", 1))
        .arrives(needing(1, "other"), needing(1, "own").uid("uid-own")).then(isOn("own", "n1"))
        .after(ofMinutes(3)).then(lacksDrives("other")).run();
  }

  @Test
  void theLeaseOfADeletedNodeStaysInItsRack() {
    racks(1, inRack("a", "a1"), inRack("a", "a2")).running(needing(1, "holder").on("a1")).when("drives are attached", Drives::attach)
        .arrives(needing(1, "next")).when("the holder ends", ends("holder"))
        .when("its node is deleted", stage -> stage.cluster().remove(node("a1").obj())).arrives(needing(1, "later")).after(SOON)
        .then(lacksDrives("next")).then(lacksDrives("later")).after(WIPE).then(isOn("next", "a2")).run();
  }

  @Test
  void noPodIsEvictedForDrivesThatOtherNodesOfTheRackAreAboutToRelease() {
    racks(4, inRack("a", "a1"), inRack("a", "a2"), inRack("a", "a3"))
        .running(needing(1, "x").on("a1"), needing(1, "y").on("a2"), needing(2, "low").on("a3")).when("drives are attached", Drives::attach)
        .when("x ends", ends("x")).when("y ends", ends("y"))
        .arrives(needing(2, "urgent").priority(9).nodeSelector("kubernetes.io/hostname", "a3"))
        .then(waits("urgent", "waiting for ended pods to release Drives of ConfigMap drives/")).after(WIPE.plus(SOON))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("a3").evictsNobody()).run();
  }

  /** The waiting pod could run on the other node, where the scheduler counts no nomination. */
  @ParameterizedTest
  @EnumSource(names = {"IN_CLUSTER", "IN_RACKS"})
  void aPreemptorKeepsTheDrivesOfOneVictimWhileThoseOfTheOtherAreWiped(Drives drives) {
    drives.addTo(Scenario.withNodes(inRack("a", "a1"), inRack("a", "a2")), 2, WIPE)
        .running(needing(1, "x").uid("x").on("a1"), needing(1, "y").on("a1")).when("drives are attached", Drives::attach)
        .arrives(needing(1, "waiting")).arrives(needing(2, "urgent").priority(9)).after(ofMinutes(1))
        .when("one wipe is quick", stage -> stage.cluster().remove(Drives.lease("x", "a1", 1))).after(SOON).then(lacksDrives("waiting"))
        .after(WIPE).then(stage -> assertThat(stage.pod("urgent")).isOn("a1").evictsExactly("x", "y")).run();
  }

  static Stream<Arguments> remediesInEachScope() {
    return Stream.of(Remedy.values()).flatMap(remedy -> Stream.of(Drives.values()).map(drives -> Arguments.of(remedy, drives)));
  }

  /** All drives are taken, in two racks of two nodes. A lower priority has waited for one since before the winners. */
  @Tag("slow")
  @ParameterizedTest
  @MethodSource("remediesInEachScope")
  void eachRemedyAwaitsTheLeasesOfItsVictimsOverARestart(Remedy remedy, Drives drives) {
    int capacity = switch (drives) {
      case IN_CLUSTER -> Remedy.NODES;
      case IN_RACKS -> 2;
      case ON_NODES -> 1;
    };
    remedy.cluster(scenario -> drives.addTo(scenario.withStoredState(), capacity, WIPE), pod -> pod.label(Drives.LABEL, "1"))
        .when("nodes get racks", stage -> IntStream.range(0, Remedy.NODES)
            .forEach(i -> stage.changeNode("n" + i, node -> node.editMetadata().addToLabels(Drives.RACK, "r" + i / 2).endMetadata())))
        .when("drives are attached", Drives::attach).arrives(needing(1, "waiting").cpu("0")).after(SOON)
        .arrives(remedy.winners(pod -> pod.label(Drives.LABEL, "1"))).after(ofMinutes(1))
        .then(stage -> assertThat(stage.pod("urgent0")).isPending()).when("the scheduler crashes", HeldResourceScenarioTest::crash)
        .after(ofMinutes(2)).then(remedy.startedAfterEvicting(remedy.pods())).then(lacksDrives("waiting")).run();
  }

  @Tag("slow")
  @Test
  void aPlanKeepsTheDrivesOfAMovedPodForItsReplacementUntilTheyAreWiped() {
    PodFixture replica = needing(1, "web-0").cpu("2").label("app", "web").ownerReference("apps/v1", "ReplicaSet", "web");
    Pod template = replica.obj();
    racks(1, inRack("a", "n1"), inRack("a", "n2").cpu("3")).inThisOrderOnly()
        .using(Opsche.NAME, Opsche.factory(PaperSettings.args().build())).running(replica.on("n1"))
        .with(Fixtures.replicaSet("web", 1, "app", "web").edit().editSpec().withNewTemplate().withNewMetadata()
            .withLabels(template.getMetadata().getLabels()).endMetadata().withSpec(template.getSpec()).endTemplate().endSpec().build())
        .when("its controller starts", stage -> ReplicaSetController.on(stage.world().time(), stage.cluster()).start())
        .when("drives are attached", Drives::attach).arrives(needing(1, "waiting")).after(ofMinutes(1)).arrives(pod("large").cpu("4"))
        .after(ofMinutes(5)).then(stage -> assertThat(stage.pod("large")).isOn("n1").evictsExactly("web-0")).then(lacksDrives("waiting"))
        .then(stage -> assertThat(stage.podsOf("replicaset/web").get(0)).isOn("n2")).run();
  }

  /** The large job fits only the empty node, and needs all three drives. Two pods on the other node have one each. */
  private static Scenario turnForDrives(Drives drives) {
    return turnForDrives(drives, WIPE);
  }

  private static Scenario turnForDrives(Drives drives, Duration wipe) {
    return drives.addTo(GpuCluster.withNodes(inRack("a", "small").cpu("3"), inRack("a", "empty").cpu("8")), 3, wipe).inThisOrderOnly()
        .with(KaiQueue.of("a", "").withQuota("cpu", 20_000), KaiQueue.of("b", "").withQuota("cpu", 20_000))
        .running(job(1, "first", "a").on("small"), job(1, "second", "a").on("small")).when("drives are attached", Drives::attach)
        .arrives(job(3, "large", "a").cpu("8")).after(ofMinutes(10)).then(waits("large", "what it needs of Drives is reserved"));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"IN_CLUSTER", "IN_RACKS"})
  void aTurnCollectsItsDrivesAlsoAfterARestart(Drives drives) {
    turnForDrives(drives).arrives(job(1, "later", "b")).after(SOON).then(lacksDrives("later"))
        .when("a holder ends", ends("first")).after(ofMinutes(5)).when("the scheduler crashes", HeldResourceScenarioTest::crash)
        .after(SOON).then(lacksDrives("later")).when("the other ends", ends("second")).after(WIPE.plus(SOON))
        .then(isOn("large", "empty")).then(lacksDrives("later")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"IN_CLUSTER", "IN_RACKS"})
  void aTurnHoldsNoNodeUntilItsJobLacksOneAndThenHoldsBoth(Drives drives) {
    turnForDrives(drives).arrives(job(0, "plain", "b").cpu("4")).then(isOn("plain", "empty")).after(SOON)
        .then(waits("large", "room is held for this job on node empty")).arrives(job(0, "further", "b").cpu("4"), job(1, "later", "b"))
        .when("a holder ends", ends("first")).when("the other ends", ends("second")).after(ofMinutes(5))
        .then(stage -> assertThat(stage.pod("further")).isPending()).then(lacksDrives("later"))
        .when("the node comes free", ends("plain")).after(SOON).then(isOn("large", "empty")).run();
  }

  @Tag("slow")
  @Test
  void theDrivesOfATurnAreOpenToAHigherPriorityAndToAllOnceItsJobIsDeleted() {
    turnForDrives(Drives.IN_RACKS).arrives(job(1, "higher", "a").priority(9))
        .then(stage -> assertThat(stage.pod("higher")).isScheduled().evictsNobody()).run();
    turnForDrives(Drives.IN_RACKS).arrives(job(1, "later", "b")).when("the job is deleted", stage -> stage.delete("large")).after(SOON)
        .then(stage -> assertThat(stage.pod("later")).isScheduled()).run();
  }

  @Tag("slow")
  @Test
  void aTurnAwaitsASlowWipe() {
    turnForDrives(Drives.IN_RACKS, ofMinutes(20)).arrives(job(1, "later", "b")).when("a holder ends", ends("first")).after(ofMinutes(10))
        .then(lacksDrives("later")).when("the other ends", ends("second")).after(ofMinutes(15)).then(lacksDrives("later"))
        .then(waits("large", "what it needs of Drives is reserved")).after(ofMinutes(6)).then(isOn("large", "empty")).run();
  }

  @Tag("slow")
  @Test
  void aTurnEndsAtItsProgressDeadlineIfDrivesAreNeverWiped() {
    turnForDrives(Drives.IN_RACKS, Duration.ofDays(9)).arrives(job(1, "later", "b")).when("a holder ends", ends("first"))
        .when("the other ends", ends("second")).after(ofMinutes(235)).then(lacksDrives("later")).after(ofMinutes(10))
        .then(stage -> assertThat(stage.pod("later")).isScheduled()).run();
  }

  /** A gang has both drives, and loses a member. Another job has waited for one, and fits the second node. */
  private static Scenario afterLossOfMember(Drives drives) {
    return drives.addTo(GpuCluster.withNodes(inRack("a", "a1"), inRack("a", "a2")), 2, ofSeconds(30))
        .with(KaiQueue.of("a", "").withQuota("cpu", 20_000)).withPodGroups(podGroup("gang", 2))
        .arrives(job(1, "m0", "a").podGroupName("gang"), job(1, "m1", "a").podGroupName("gang")).after(ofMinutes(1))
        .when("drives are attached", Drives::attach).arrives(job(1, "other", "a")).when("a member is lost", ends("m1"))
        .after(ofMinutes(1)).then(lacksDrives("other"));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"IN_CLUSTER", "IN_RACKS"})
  void aGangKeepsTheDrivesOfALostMemberForAWhile(Drives drives) {
    afterLossOfMember(drives).arrives(job(1, "m2", "a").podGroupName("gang")).after(SOON)
        .then(stage -> assertThat(stage.pod("m2")).isScheduled()).run();
    afterLossOfMember(drives).after(ofMinutes(1).plus(SOON)).then(stage -> assertThat(stage.pod("other")).isScheduled()).run();
  }

  /** The later job needs all of the node whose free half the first job needs. */
  @Tag("slow")
  @Test
  void aLaterJobReservesNoNodeAgainstAJobThatHoldsOnlyDrives() {
    Drives.IN_RACKS.addTo(GpuCluster.withNodes(inRack("a", "small").cpu("1"), inRack("a", "big").cpu("8")), 1, WIPE).inThisOrderOnly()
        .with(KaiQueue.of("a", "").withQuota("cpu", 20_000), KaiQueue.of("b", "").withQuota("cpu", 20_000))
        .running(job(1, "holder", "a").on("small"), job(0, "long", "a").cpu("4").on("big")).when("drives are attached", Drives::attach)
        .arrives(job(1, "first", "a").cpu("4")).after(ofMinutes(10)).arrives(job(0, "wide", "b").cpu("8")).after(ofMinutes(10))
        .when("the holder ends", ends("holder")).after(WIPE.plus(SOON))
        .then(isOn("first", "big")).run();
  }
}
