package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.FailingJobStories.HEALTHY;
import static io.berth.queues.scenarios.queues.FailingJobStories.WRONG_IMAGE;
import static io.berth.queues.scenarios.queues.FailingJobStories.besideWaiter;
import static io.berth.queues.scenarios.queues.FailingJobStories.gang;
import static io.berth.queues.scenarios.queues.FailingJobStories.inSecondRound;
import static io.berth.queues.scenarios.queues.FailingJobStories.member;
import static io.berth.queues.scenarios.queues.FailingJobStories.nodes;
import static io.berth.queues.scenarios.queues.FailingJobStories.now;
import static io.berth.queues.scenarios.queues.FailingJobStories.ofJob;
import static io.berth.queues.scenarios.queues.FailingJobStories.rayCluster;
import static io.berth.queues.scenarios.queues.FailingJobStories.remark;
import static io.berth.queues.scenarios.queues.FailingJobStories.single;
import static io.berth.queues.scenarios.queues.FailingJobStories.stored;
import static io.berth.queues.scenarios.queues.FailingJobStories.upgradeWith;
import static io.berth.queues.scenarios.queues.FailingJobStories.waiter;
import static io.berth.queues.scenarios.queues.FailingJobStories.withoutSandboxes;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.FairShare;
import io.berth.scenario.Scenario;
import io.berth.simulator.NodeFault;
import io.berth.testkit.DeviceFixtures;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pods that give way to a waiting job, that job's message, and the pause of their replacements. */
@Tag("gangs")
@Tag("slow")
final class YieldingJobsScenarioTest {
  private static Job job(String name, int pods, int backoffLimit) {
    return new JobBuilder().withNewMetadata().withNamespace("default").withName(name).withUid(name).endMetadata()
        .withNewSpec().withParallelism(pods).withBackoffLimit(backoffLimit).endSpec()
        .withNewStatus().withActive(pods).withStartTime("2026-01-01T00:00:00Z").endStatus().build();
  }

  @Test
  void aSecondRoundThatCannotPullGivesWayAndYields() {
    inSecondRound(WRONG_IMAGE.apply(member(2)), WRONG_IMAGE.apply(member(3))).after(ofMinutes(34)).then(evicted())
        .after(ofMinutes(4)).then(evicted("g2", "g3")).then(placed("waiter", 1))
        .arrives(WRONG_IMAGE.apply(member(4)), WRONG_IMAGE.apply(member(5))).after(ofMinutes(20)).then(placed("waiter", 1))
        .then(placed("g4", 1)).then(placed("g5", 0)).run();
  }

  @ParameterizedTest
  @CsvSource({"RayJob, first, 0", "RayJob, second, 2", "RayService, first, 2"})
  void aRetryYieldsButAResubmittedJobDoesNot(String kind, String nextOwner, int started) {
    Map<String, HasMetadata> owners = new HashMap<>();
    nodes(2).when("it is submitted", rayCluster(0, kind, "first", owners)).after(ofSeconds(5)).arrives(waiter())
        .after(ofMinutes(39)).then(placed("waiter", 1))
        .when("it gets a new cluster", rayCluster(1, kind, nextOwner, owners)).after(ofMinutes(3)).then(placed("g", started)).run();
  }

  @Test
  void theSinglePodOfAJobGivesWayAndItsReplacementYields() {
    besideWaiter(nodes(1).with(job("typo", 1, 6)), WRONG_IMAGE.apply(single("s0"))).after(ofMinutes(35)).then(evicted())
        .after(ofMinutes(2)).then(evicted("s0")).then(placed("waiter", 1))
        .then(stage -> assertThat(events(stage, "typo", "StalledPodEvicted")).singleElement().asString()
            .contains("ImagePullBackOff", "pod default/waiter waits for the room"))
        .arrives(WRONG_IMAGE.apply(single("s1"))).after(ofMinutes(27)).then(placed("waiter", 1))
        .then(stage -> assertThat(stored(stage, "s1").getStatus().getConditions().getFirst().getMessage())
            .startsWith("The job lets others pass, because its last pods could not start (ImagePullBackOff)"))
        .after(ofMinutes(5)).then(placed("s1", 1)).run();
  }

  @Test
  void aSinglePodWithAClaimGivesWay() {
    UnaryOperator<PodFixture> queued = pod -> pod.label("kai.scheduler/queue", "a");
    cluster(FairShare.factory(), 0).kubelets(FailingJobStories::endless).withClaimController()
        .with(queue("a", "", 1), DeviceFixtures.deviceClass("gpu"), DeviceFixtures.slice("n0", "gpu-0"),
            DeviceFixtures.claim("first", "gpu", 1), DeviceFixtures.claim("second", "gpu", 1))
        .arrives(WRONG_IMAGE.apply(ofJob("typo", queued.apply(pod("s0").cpu("1").claims("first"))))).after(ofSeconds(5))
        .arrives(ofJob("waiter", queued.apply(pod("waiter").claims("second")))).after(ofMinutes(38)).then(evicted("s0"))
        .then(placed("waiter", 1)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "session", "no controller", "no GPUs", "eviction off"})
  void otherSinglePodsStay(String kind) {
    PodFixture stuck = switch (kind) {
      case "server" -> in("a", "s0", 8).ownerReference("apps/v1", "ReplicaSet", "web");
      case "session" -> single("s0").annotation("berth.io/session", "true");
      case "no controller" -> in("a", "s0", 8).restartPolicy("Never");
      case "no GPUs" -> ofJob("typo", pod("s0").label("kai.scheduler/queue", "a"));
      default -> single("s0").annotation(PodGroupSource.STALENESS_GRACE_PERIOD, "-1s");
    };
    nodes(1).arrives(WRONG_IMAGE.apply(stuck.cpu("8"))).after(ofSeconds(5)).arrives(waiter().cpu("8")).after(ofHours(1)).then(evicted())
        .then(placed("waiter", 0)).run();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "6, 1"})
  void aPodStaysIfItsEvictionWouldFailAJobInWhichAnotherWorks(int backoffLimit, int waitersPlaced) {
    besideWaiter(nodes(2).with(job("typo", 2, backoffLimit)), single("s0"), WRONG_IMAGE.apply(single("s1"))).after(ofHours(1))
        .then(placed("waiter", waitersPlaced)).then(placed("s0", 1)).run();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aJobWithWorkingPodsLosesTheStalledPodWhoseNodeIsNeeded(int needed) {
    cluster(FairShare.factory(), 4, needed == 1 ? 8 : 4, needed == 2 ? 8 : 4).kubelets(FailingJobStories::endless)
        .with(queue("a", "", 16), queue("b", "", 0), job("typo", 3, 6))
        .arrives(WRONG_IMAGE.apply(ofJob("typo", in("a", "s" + needed, 8)))).after(ofSeconds(1))
        .arrives(ofJob("typo", in("a", "s0", 4)), WRONG_IMAGE.apply(ofJob("typo", in("a", "s" + (3 - needed), 4))))
        .after(ofSeconds(5)).then(placed("s", 3)).arrives(waiter()).after(ofMinutes(38)).then(evicted("s" + needed))
        .then(placed("waiter", 1)).after(ofHours(1)).then(evicted("s" + needed)).run();
  }

  @Test
  void onlyTheReplacementsThatFitIntoFreeRoomPass() {
    besideWaiter(nodes(3).with(job("typo", 1, 6)).arrives(ofJob("other", in("a", "o0", 8)), ofJob("other", in("a", "o1", 8))),
        WRONG_IMAGE.apply(single("s0"))).after(ofMinutes(37)).then(evicted("s0"))
        .when("two nodes come free", stage -> stage.delete("o0").delete("o1")).arrives(single("s1"), single("s2"), single("s3"))
        .after(ofMinutes(20)).then(placed("s", 2)).then(placed("waiter", 1)).run();
  }

  @Test
  void aPodIsNotEvictedForItsOwnSibling() {
    nodes(1).arrives(WRONG_IMAGE.apply(single("s0")), WRONG_IMAGE.apply(single("s1"))).after(ofHours(1)).then(evicted()).run();
  }

  @Test
  void theWaitingJobsMessageNamesTheObstacleWhileItLasts() {
    besideWaiter(withoutSandboxes(nodes(2)), gang(0, HEALTHY)).arrives(in("b", "huge", 9)).after(ofMinutes(3)).then(remark("waiter", false))
        .after(ofMinutes(3)).then(remark("waiter", true)).then(remark("huge", false))
        .when("n1 is repaired", stage -> stage.repairNode("n1")).after(ofMinutes(11)).then(remark("waiter", false)).run();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30})
  void aJobAtItsLimitGetsTheMessageAndThenThePlaceOfTheEvictedGang(int graceSeconds) {
    nodes(3, queue("a", "", 16).withLimit("gpu", 16)).with(job("train", 2, 6))
        .arrives(member(0).terminationGracePeriodSeconds(graceSeconds),
            WRONG_IMAGE.apply(member(1)).terminationGracePeriodSeconds(graceSeconds))
        .after(ofSeconds(5)).arrives(ofJob("waiter", in("a", "waiter", 8))).after(ofMinutes(3)).then(remark("waiter", true))
        .after(ofSeconds(33 * 60 + graceSeconds)).then(evicted("g0", "g1")).then(placed("waiter", 1)).run();
  }

  @Test
  void aGangWithoutAGracePeriodDoesNotGetItsNodesBackAsALostMember() {
    besideWaiter(nodes(2).with(job("train", 2, 6)), member(0).zeroTerminationGracePeriod(),
        WRONG_IMAGE.apply(member(1)).zeroTerminationGracePeriod())
        .after(ofSeconds(35 * 60 + 30)).then(evicted("g0", "g1")).arrives(gang(2, WRONG_IMAGE))
        .after(ofMinutes(1)).then(placed("waiter", 1)).then(placed("g", 0)).run();
  }

  @ParameterizedTest
  @CsvSource({"train, '', 0", "recreated, '', 2", "train, 2, 2"})
  void aCorrectedGangIsNotHeldBack(String owner, String revision, int started) {
    UnaryOperator<PodFixture> corrected = pod -> ofJob(owner, pod).label("controller-revision-hash", revision);
    besideWaiter(nodes(2), gang(0, WRONG_IMAGE)).after(ofMinutes(39)).then(placed("waiter", 1))
        .arrives(corrected.apply(member(2)), corrected.apply(member(3))).after(ofMinutes(3)).then(placed("g", started)).run();
  }

  @ParameterizedTest
  @CsvSource({"n0, n1", "n1, n0"})
  void aJobDoesNotReturnToTheNodeThatMadeNoSandboxForIt(String broken, String healthy) {
    nodes(2).when("a node breaks", stage -> stage.breakNode(broken, NodeFault.noSandbox()))
        .arrives(single("s0").node(broken)).after(ofSeconds(5))
        .arrives(ofJob("other", in("b", "other", 8))).after(ofSeconds(5)).arrives(waiter()).after(ofMinutes(127)).then(evicted("s0"))
        .when("the others end", stage -> stage.delete("other").delete("waiter")).after(ofMinutes(1)).arrives(single("s1"))
        .after(ofMinutes(1)).then(stage -> assertThat(stored(stage, "s1").getSpec().getNodeName()).isEqualTo(healthy)).run();
  }

  @Test
  void aNodeWithoutSandboxesCostsOneJobInFourPeriods() {
    besideWaiter(nodes(1).when("n0 breaks", stage -> stage.breakNode("n0", NodeFault.noSandbox())), single("s0"))
        .after(ofMinutes(127)).then(evicted("s0")).then(placed("waiter", 1))
        .arrives(ofJob("third", in("b", "third", 8))).after(ofMinutes(122)).then(evicted("s0"))
        .after(ofMinutes(5)).then(evicted("s0", "waiter"))
        .arrives(ofJob("waiter", in("b", "again", 8))).after(ofMinutes(120)).then(evicted("s0", "waiter")).then(placed("third", 1)).run();
  }

  @Test
  void aGangThatYieldsInAnOlderStateGoesOnYielding() {
    nodes(2).withStoredState().arrives(waiter()).after(ofMinutes(5))
        .when("an upgrade", upgradeWith("yieldingGangs", stage -> Map.of("gang", "KaiPodGroups PodGroup default/g", "reason",
            "ErrImagePull", "until", now(stage).plus(ofMinutes(20)).toString())))
        .after(ofSeconds(5)).arrives(gang(0, HEALTHY)).after(ofMinutes(19))
        .then(stage -> assertThat(stage.pod("g0")).isHeldBecause("could not start (ErrImagePull)"))
        .after(ofMinutes(4)).then(placed("g", 2)).run();
  }

  @Test
  void aJobAtItsLimitCostsOnlyTheJobsOfItsQueue() {
    Scenario story = nodes(8, queue("a", "", 16).withLimit("gpu", 16));
    for (String name : List.of("s0-b", "s1-a", "s2-b", "s3-b", "s4-a", "s5-b")) {
      story.arrives(WRONG_IMAGE.apply(ofJob(name, in(name.substring(3), name, 8))));
    }
    story.after(ofSeconds(5)).arrives(gang(0, HEALTHY)).after(ofMinutes(37)).then(evicted("s1-a", "s4-a")).then(placed("g", 2)).run();
  }

  /** Each gang has two nodes, and each waiting job needs one. */
  @Test
  void manyWaitingJobsShareTheRoomOfFewGangs() {
    Scenario story = nodes(24);
    for (int i = 0; i < 12; i++) {
      String name = "h" + i;
      story.with(KaiPodGroup.of("default", name, "a").withMinMember(2)).arrives(IntStream.range(0, 2)
          .mapToObj(j -> WRONG_IMAGE.apply(ofJob(name, in("a", name + "-" + j, 8).annotation(KaiPodGroup.ANNOTATION, name))))
          .toArray(PodFixture[]::new));
    }
    story.after(ofSeconds(5)).arrives(IntStream.range(0, 10).mapToObj(i -> ofJob("w" + i, in("b", "w" + i, 8))).toArray(PodFixture[]::new))
        .after(ofMinutes(37)).then(placed("w", 10)).after(ofMinutes(20)).then(placed("h", 14)).run();
  }

  /** The replacement reclaims its node after a pause of about these minutes, cannot start, and gives way again. */
  private static Scenario returnsAfter(int minutes, Scenario story, PodFixture replacement, String nextWaiter) {
    return story.arrives(replacement).after(ofMinutes(minutes - 8)).then(placed("s", 0)).after(ofMinutes(10)).then(placed("s", 1))
        .arrives(ofJob(nextWaiter, in("b", nextWaiter, 8))).after(ofMinutes(34)).then(placed("s", 0)).then(placed(nextWaiter, 1));
  }

  private static Scenario afterFirstEviction() {
    return besideWaiter(nodes(1).with(job("typo", 1, 99)), WRONG_IMAGE.apply(single("s0"))).after(ofMinutes(36)).then(evicted("s0"));
  }

  @Test
  void thePauseDoublesWithEachReturnUpToEightPeriods() {
    Scenario story = afterFirstEviction();
    int[] pauses = {30, 60, 120, 240, 240};
    for (int i = 0; i < pauses.length; i++) {
      returnsAfter(pauses[i], story, WRONG_IMAGE.apply(single("s" + (i + 1))), "w" + i);
    }
    story.run();
  }

  @Test
  void aNewTemplateIsNotHeldBackAndItsFirstPauseIsOnePeriod() {
    UnaryOperator<PodFixture> revised = pod -> WRONG_IMAGE.apply(pod).label("controller-revision-hash", "2");
    Scenario story = returnsAfter(30, afterFirstEviction(), WRONG_IMAGE.apply(single("s1")), "w1")
        .arrives(revised.apply(single("s2"))).after(ofMinutes(2)).then(placed("s2", 1))
        .arrives(ofJob("w2", in("b", "w2", 8))).after(ofMinutes(36)).then(placed("w2", 1));
    returnsAfter(30, story, revised.apply(single("s3")), "w3").run();
  }

  @Test
  void aJobThatHasWorkedSinceItsPauseYieldsForOnePeriodAgain() {
    Scenario story = afterFirstEviction().arrives(single("s1")).after(ofHours(2)).then(placed("s1", 1))
        .when("its pod is lost", stage -> stage.delete("s1")).arrives(WRONG_IMAGE.apply(single("s2"))).after(ofMinutes(1))
        .arrives(ofJob("w2", in("b", "w2", 8))).after(ofMinutes(36)).then(placed("w2", 1));
    returnsAfter(30, story, WRONG_IMAGE.apply(single("s3")), "w3").run();
  }

  @ParameterizedTest
  @CsvSource({"default, ': gang default/g.', pod default/waiter", "other, ., a job in another namespace"})
  void neitherJobLearnsANameFromAnotherNamespace(String namespace, String obstacle, String claimant) {
    nodes(2).arrives(gang(0, WRONG_IMAGE)).after(ofSeconds(5)).arrives(waiter().namespace(namespace)).after(ofMinutes(3))
        .then(stage -> assertThat(stage.cluster().list(ResourceKind.PODS)).filteredOn(pod -> pod.getSpec().getNodeName() == null)
            .singleElement().extracting(pod -> pod.getStatus().getConditions().getFirst().getMessage()).asString()
            .contains("A job in its way cannot start" + obstacle))
        .after(ofMinutes(34))
        .then(stage -> assertThat(events(stage, "g", "GangEvicted")).singleElement().asString().contains(claimant + " waits for the room"))
        .run();
  }

  /** The gang needs two of its four members, and three fit beside the job that it has let in. */
  @Test
  void theSpareMembersOfAYieldingGangWithATopologyEvictNothing() {
    var racks = new SpecObject.KaiTopology();
    racks.setMetadata(new ObjectMetaBuilder().withName("racks").build());
    racks.setSpec(Map.of("levels", List.of(Map.of("nodeLabel", "rack"))));
    Scenario story = nodes(0, queue("a", "", 32)).with(racks, KaiPodGroup.of("default", "racked", "a")
        .withSpec(new KaiPodGroup.Spec("a", null, null, 2, null, List.of(), Map.of("topology", "racks", "requiredTopologyLevel", "rack"))));
    IntStream.range(0, 4).forEach(i -> story.with(node("n" + i).label("rack", "r").cpu("8").resource(SharedCluster.GPU, "8").obj()));
    Function<Integer, PodFixture[]> members = first -> IntStream.range(first, first + 4)
        .mapToObj(i -> WRONG_IMAGE.apply(member(i)).annotation(KaiPodGroup.ANNOTATION, "racked")).toArray(PodFixture[]::new);
    besideWaiter(story, members.apply(0)).after(ofMinutes(37)).then(placed("waiter", 1))
        .arrives(members.apply(4)).after(ofMinutes(20)).then(placed("waiter", 1)).then(placed("g", 3)).run();
  }
}
