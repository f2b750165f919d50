package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.declared;
import static io.berth.queues.scenarios.gangs.GangFormats.kai;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiGroup;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiMembers;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.RACK;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.in;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.racks;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.FeatureGates;
import io.berth.framework.PermitDecision;
import io.berth.framework.PermitPlugin;
import io.berth.framework.disruption.JobHold;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.model.PodInfo;
import io.berth.plugins.queuesort.PrioritySort;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scenario.Scenario;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gangs in tenant queues: admission and reclaim. */
class GangQueuesScenarioTest {
  private static final Duration GONE = Duration.ofMinutes(1);

  private static Scenario fair(int quotaOfEach, NodeFixture... nodes) {
    return kai(nodes).inThisOrderOnly().without(PrioritySort.NAME).using(FairShare.NAME, FairShareSettings.kai())
        .with(KaiQueue.of("a", "").withQuota("cpu", 1000 * quotaOfEach), KaiQueue.of("b", "").withQuota("cpu", 1000 * quotaOfEach));
  }

  private static KaiPodGroup gang(String name, String queue, int minimum) {
    return KaiPodGroup.of("default", name, queue).withMinMember(minimum);
  }

  private static PodFixture single(String queue, String node) {
    return pod(queue + "-on-" + node).label("kai.scheduler/queue", queue).cpu("1").on(node);
  }

  @Test
  void aQueueHoldsAGangUntilItsWholeMinimumFitsTheLimit() {
    kai(nodes(8)).with(KaiQueue.of("a", "").withLimit("cpu", 4000), gang("g", "a", 3))
        .running(single("a", "n0"), pod("second").label("kai.scheduler/queue", "a").cpu("1").on("n0")).arrives(kaiMembers("g", 3))
        .after(SETTLE)
        .then(stage -> List.of("g-0", "g-2")
            .forEach(name -> assertThat(stage.pod(name)).isGatedBy(QueueCapacity.NAME).isHeldBecause("the gang's CPU request of 3000m",
                "for 3 pods")))
        .when("a pod ends", stage -> stage.delete("second")).after(GONE).then(bound("g", 3)).run();
  }

  @Test
  void aGangIsAdmittedWithItsPreemptibleMembersIfTheOthersAreOverTheQuota() {
    kai(nodes(8)).with(KaiQueue.of("a", "").withQuota("cpu", 1000), gang("g", "a", 3))
        .arrives(kaiMembers("g", 5, (pod, i) -> i < 2 ? pod.label("kai.scheduler/preemptibility", "non-preemptible") : pod))
        .after(SETTLE).then(bound("g", 4)).run();
  }

  /** Returns three members, of which two are enough. The first has a scheduling gate. */
  private static PodFixture[] withGatedSpareMember() {
    return kaiMembers("g", 3, (pod, i) -> (i == 0 ? pod.schedulingGates("example.com/later") : pod).priority(9));
  }

  @Test
  void aGangReclaimsWithoutItsGatedSpareMember() {
    fair(2, nodes(1, 1, 1, 1)).with(gang("g", "a", 2)).running(single("b", "n0"), single("b", "n1"), single("b", "n2"), single("b", "n3"))
        .arrives(withGatedSpareMember()).after(GONE).then(bound("g", 2)).then(bound("b-on", 2)).run();
  }

  @Test
  void aGangTakesAFurtherMemberOfAnotherSubgroupInsteadOfAGatedOne() {
    List<Map<String, Object>> subGroups = List.of(Map.of("name", "s0", "minMember", 1), Map.of("name", "s1", "minMember", 1));
    fair(3, nodes(1, 1, 1)).with(kaiGroup("g", 3).withSpec(new KaiPodGroup.Spec("a", null, null, 3, null, subGroups, null)))
        .when("b loses its quota", stage -> stage.update(KaiQueue.of("b", "").withQuota("cpu", 0)))
        .running(single("b", "n0"), single("b", "n1"), single("b", "n2"))
        .arrives(kaiMembers("g", 4,
            (pod, i) -> (i == 0 ? pod.schedulingGates("example.com/later") : pod).label("kai.scheduler/subgroup-name", "s" + i / 2)))
        .after(GONE).then(bound("g", 3)).run();
  }

  @Test
  void aMemberWhoseGateOpensTakesThePlaceOfOneThatIsStillGated() {
    fair(2, nodes(1, 1, 1, 1)).with(gang("g", "a", 2)).running(single("b", "n0"), single("b", "n1"), single("b", "n2"), single("b", "n3"))
        .arrives(kaiMembers("g", 3, (pod, i) -> i > 0 ? pod.schedulingGates("example.com/later") : pod)).after(GONE).then(evicted())
        .when("the last gate opens", stage -> stage.changePod("g-2", pod -> pod.editSpec().withSchedulingGates(List.of()).endSpec()))
        .after(GONE).then(bound("g", 2)).run();
  }

  @Test
  void aGangPreemptsWithoutItsGatedSpareMember() {
    fair(2, nodes(1, 1)).with(gang("g", "a", 2)).running(single("a", "n0"), single("a", "n1")).arrives(withGatedSpareMember()).after(GONE)
        .then(bound("g", 2)).run();
  }

  @Test
  void aGangPreemptsAtItsLimitWithoutItsGatedSpareMember() {
    kai(nodes(4, 4)).profile(profile -> profile.replace(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", true))))
        .with(KaiQueue.of("a", "").withLimit("cpu", 2000), gang("g", "a", 2)).running(single("a", "n0"), single("a", "n1"))
        .arrives(withGatedSpareMember()).after(GONE).then(bound("g", 2)).run();
  }

  private record Slow(String pod) implements PermitPlugin {
    @Override
    public String name() {
      return "Slow";
    }

    @Override
    public PermitDecision permit(CycleState state, PodInfo info, String nodeName) {
      return info.name().equals(pod) ? new PermitDecision.WaitAtMost(Duration.ofHours(1)) : new PermitDecision.Allow();
    }
  }

  @Test
  void aGangLosesItsReservedMemberBeforeABoundOneOfLowerPriority() {
    PodFixture[] members = kaiMembers("g", 3, (pod, i) -> pod.priority(i == 2 ? 2 : 1));
    kai(nodes(3)).using("Slow", handle -> new Slow("g-2")).with(kaiGroup("g", 2)).arrives(members[0], members[1]).after(SETTLE)
        .arrives(members[2]).after(SETTLE).arrives(pod("urgent").label("kai.scheduler/queue", "q").cpu("1").priority(9)).after(GONE)
        .then(bound("urgent", 1)).then(bound("g", 2)).then(evicted()).run();
  }

  @Test
  void theKeptPlacesOfAGangDoNotAwaitAVictimThatWasNeverBound() {
    List<JobHold> holds = new ArrayList<>();
    RoomListener listener = new RoomListener() {
      @Override
      public void holdChosen(JobHold hold) {
        holds.add(hold);
      }
    };
    kai(nodes(1, 1)).using("Slow", handle -> new Slow("reserved")).kubelets(options -> options.withTerminationDelay(GONE))
        .with(kaiGroup("g", 2)).running(single("q", "n1").terminationGracePeriodSeconds(60))
        .arrives(pod("reserved").label("kai.scheduler/queue", "q").cpu("1")).after(SETTLE)
        .then(stage -> requireNonNull(stage.world().scheduler()).room().addListener(listener))
        .arrives(kaiMembers("g", 2, (pod, i) -> pod.priority(9))).after(SETTLE)
        .when("the other victim's node is deleted", stage -> stage.removeNode("n1")).after(SETTLE).run();

    assertThat(holds).isNotEmpty().flatExtracting(JobHold::awaited).extracting(PodInfo::name).doesNotContain("reserved");
  }

  @Test
  void aGangPreemptsInItsQueueAndReclaimsInOneRequest() {
    fair(2, nodes(1, 1, 1, 1)).with(gang("g", "a", 2)).running(single("a", "n0"), single("b", "n1"), single("b", "n2"), single("b", "n3"))
        .arrives(kaiMembers("g", 2, (pod, i) -> pod.priority(9))).after(GONE).then(bound("g", 2)).then(bound("a-on", 0))
        .then(bound("b-on", 2)).run();
  }

  @Test
  void anElasticSubgroupReclaimsAsAWhole() {
    List<Map<String, Object>> subGroups = List.of(Map.of("name", "s0", "minMember", 2), Map.of("name", "s1", "minMember", 2));
    fair(4, nodes(2, 1, 1)).with(kaiGroup("g", 1).withSpec(new KaiPodGroup.Spec("a", null, null, null, 1, subGroups, null)))
        .when("b loses its quota", stage -> stage.update(KaiQueue.of("b", "").withQuota("cpu", 0)))
        .running(single("b", "n1"), single("b", "n2"))
        .arrives(kaiMembers("g", 4, (pod, i) -> pod.label("kai.scheduler/subgroup-name", "s" + i / 2))).after(GONE)
        .then(bound("g", 4)).then(evicted("b-on-n1", "b-on-n2")).run();
  }

  @Test
  void aReclaimObservesTheTopologyOfASubgroup() {
    Map<String, Object> inOneRack = Map.of("topology", "racks", "requiredTopologyLevel", RACK);
    var topology = new SpecObject.KaiTopology();
    topology.setMetadata(new ObjectMetaBuilder().withName("racks").build());
    topology.setSpec(Map.of("levels", List.of(Map.of("nodeLabel", RACK))));
    fair(2, racks(1, 1, 2)).with(topology, kaiGroup("g", 1).withSpec(new KaiPodGroup.Spec("a", null, null, null, null,
        List.of(Map.of("name", "s", "minMember", 2, "topologyConstraint", inOneRack)), null)))
        .running(single("b", "a0"), single("b", "b0"), single("b", "c0").priority(5), single("b", "c1").priority(5))
        .arrives(kaiMembers("g", 2, (pod, i) -> pod.label("kai.scheduler/subgroup-name", "s"))).after(GONE)
        .then(bound("g", 2)).then(evicted("b-on-c0", "b-on-c1")).run();
  }

  @Test
  void aSubgroupReclaimsWithAMemberThatComesAfterARefusal() {
    List<Map<String, Object>> subGroups = List.of(Map.of("name", "s0", "minMember", 1), Map.of("name", "s1", "minMember", 2));
    PodFixture[] pods = kaiMembers("g", 4, (pod, i) -> pod.label("kai.scheduler/subgroup-name", "s" + Math.min(i, 1)));
    fair(4, nodes(1, 1, 1)).with(kaiGroup("g", 1).withSpec(new KaiPodGroup.Spec("a", null, null, null, 1, subGroups, null)))
        .running(single("b", "n1"), single("b", "n2"))
        .when("b gets a quota", stage -> stage.update(KaiQueue.of("b", "").withQuota("cpu", 2000)))
        .arrives(pods[0], pods[1], pods[2]).after(GONE).then(bound("g", 1))
        .when("a member is deleted", stage -> stage.delete("g-2")).after(GONE).arrives(pods[3]).after(GONE)
        .when("b loses its quota", stage -> stage.update(KaiQueue.of("b", "").withQuota("cpu", 0))).after(GONE)
        .then(bound("g", 3)).then(evicted("b-on-n1", "b-on-n2")).run();
  }

  @Test
  void elasticMembersStopAtTheLimit() {
    kai(nodes(8)).with(KaiQueue.of("a", "").withLimit("cpu", 3000), gang("g", "a", 2)).arrives(kaiMembers("g", 5)).after(SETTLE)
        .then(bound("g", 3)).then(stage -> assertThat(stage.pod("g-4")).isGatedBy(QueueCapacity.NAME)).run();
  }

  @Test
  void theSecondOfTwoGangsThatArriveTogetherIsHeldByTheLimit() {
    kai(nodes(8)).with(KaiQueue.of("a", "").withLimit("cpu", 4000), gang("x", "a", 3), gang("y", "a", 3))
        .arrives(Stream.of("x", "y").flatMap(name -> Stream.of(kaiMembers(name, 3))).toArray(PodFixture[]::new)).after(SETTLE)
        .then(bound("x", 3)).then(stage -> List.of("y-0", "y-1").forEach(name -> assertThat(stage.pod(name)).isGatedBy(QueueCapacity.NAME)))
        .run();
  }

  @Test
  void upstreamGroupsAreAdmittedByTheQueueLabelOfTheirPods() {
    upstream(nodes(8)).using(QueueCapacity.NAME, QueueCapacity.factory()).with(KaiQueue.of("a", "").withLimit("cpu", 2000), group("g", 3))
        .arrives(members("g", 3, (pod, i) -> pod.label("kai.scheduler/queue", "a"))).after(SETTLE)
        .then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("for 3 pods")).run();
  }

  /** Returns a gang that runs in queue {@code a} and in this queue {@code b}, a minute after an owner has asked for its room. */
  private static Scenario gangInTwoQueues(KaiQueue second) {
    return kai(nodes(1, 1)).without(PrioritySort.NAME).using(FairShare.NAME, FairShareSettings.kai()).inThisOrderOnly()
        .using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory())
        .with(KaiQueue.of("a", "").withQuota("cpu", 0), second, KaiQueue.of("owner", "").withQuota("cpu", 2000),
            declared(new SpecObject.VolcanoPodGroup(), "g", Map.of("minMember", 2)))
        .arrives(Stream.of("a", "b").map(queue -> pod("g-" + queue).label("kai.scheduler/queue", queue).cpu("1")
            .annotation("scheduling.k8s.io/group-name", "g")).toArray(PodFixture[]::new))
        .after(SETTLE).then(bound("g", 2))
        .arrives(pod("x").label("kai.scheduler/queue", "owner").cpu("1"), pod("y").label("kai.scheduler/queue", "owner").cpu("1"))
        .after(GONE);
  }

  @ParameterizedTest(name = "the second queue has a quota of {0}")
  @ValueSource(ints = {0, 1})
  void aGangInTwoQueuesIsReclaimedOnlyIfBothMayGive(int quota) {
    gangInTwoQueues(KaiQueue.of("b", "").withQuota("cpu", 1000 * quota)).then(quota == 0 ? evicted("g-a", "g-b") : evicted()).run();
  }

  @Test
  void aGangInTwoQueuesHasTheLongerMinimumRunTime() {
    gangInTwoQueues(KaiQueue.of("b", "").withQuota("cpu", 0).withMinRuntimes(null, "10m")).then(evicted())
        .after(Duration.ofMinutes(10)).then(evicted("g-a", "g-b")).run();
  }

  @Test
  void theAnnotationOfAnOwnerMakesAGang() {
    var owner = new JobBuilder().withNewMetadata().withNamespace("default").withName("train").withUid("train")
        .addToAnnotations(KaiPodGroup.MIN_MEMBER, "3").endMetadata().build();
    PodFixture[] pods = IntStream.range(0, 3)
        .mapToObj(i -> pod("t-" + i).cpu("1").label("kai.scheduler/queue", "q").ownerReference("batch/v1", "Job", "train"))
        .toArray(PodFixture[]::new);
    kai(nodes(2)).with(owner).arrives(pods).after(SETTLE).then(bound("t", 0))
        .then(stage -> assertThat(stage.pod("t-0")).isPendingBecause("gang default/train needs 3 pods, but only 2 fit"))
        .when("the minimum is lowered", stage -> stage.update(
            new JobBuilder(owner).editMetadata().addToAnnotations(KaiPodGroup.MIN_MEMBER, "2").endMetadata().build()))
        .after(SETTLE).then(bound("t", 2)).run();
  }

  @Test
  void aGangReclaimsOnlyWhatFreeRoomLacks() {
    fair(2, nodes(1, 1, 1, 1)).with(gang("g", "b", 2)).running(single("a", "n0"), single("a", "n1"), single("a", "n2"))
        .arrives(kaiMembers("g", 2)).after(GONE).then(bound("g", 2)).then(bound("a", 2)).run();
  }

  @Test
  void aGangBeyondItsShareReclaimsNothing() {
    fair(2, nodes(1, 1, 1, 1)).with(gang("g", "b", 3)).running(single("a", "n0"), single("a", "n1"), single("a", "n2"), single("a", "n3"))
        .arrives(kaiMembers("g", 3)).after(GONE).then(evicted()).then(stage -> assertThat(stage.pod("g-0")).isPendingBecause("reclaim: "))
        .run();
  }

  @Test
  void aRunningGangIsReclaimedWholeOrNotAtAll() {
    fair(10, nodes(20)).with(gang("big", "a", 12), gang("g", "b", 2)).running(kaiMembers("big", 12, (pod, i) -> pod.on("n0")))
        .running(pod("b-own").label("kai.scheduler/queue", "b").cpu("8").on("n0")).arrives(kaiMembers("g", 2)).after(GONE)
        .then(evicted(IntStream.range(0, 12).mapToObj(i -> "big-" + i).toArray(String[]::new))).then(bound("g", 2)).run();
  }

  @Test
  void aGangReclaimsInOneRack() {
    fair(2, racks(2, 2)).gate(FeatureGates.GENERIC_WORKLOAD, true).gate(FeatureGates.TOPOLOGY_AWARE_WORKLOAD_SCHEDULING, true)
        .with(in(RACK, group("g", 2))).running(single("a", "a0"), single("a", "a1"), single("a", "b0"))
        .arrives(members("g", 2, (pod, i) -> pod.label("kai.scheduler/queue", "b"))).after(GONE).then(evicted("a-on-b0"))
        .then(bound("g", 2))
        .run();
  }

  @Test
  void aGangThatNeedsOneOfItsSubgroupsIsAdmittedWithTheSmallest() {
    List<Map<String, Object>> subGroups = List.of(Map.of("name", "s0", "minMember", 2), Map.of("name", "s1", "minMember", 1));
    kai(nodes(4)).with(KaiQueue.of("a", "").withLimit("cpu", 1000))
        .with(gang("g", "a", 1).withSpec(new KaiPodGroup.Spec("a", null, null, null, 1, subGroups, null)))
        .arrives(kaiMembers("g", 3, (pod, i) -> pod.label("kai.scheduler/subgroup-name", "s" + i / 2))).after(SETTLE)
        .then(bound("g", 1)).then(bound("g-2", 1)).run();
  }

  @Test
  void aRestartedSchedulerResumesTheReclaimOfAGangAsOneRequest() {
    fair(0, nodes(1, 1)).kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(25)))
        .when("b gets a quota", stage -> stage.update(KaiQueue.of("b", "").withQuota("cpu", 2000)))
        .with(gang("g", "b", 2)).running(single("a", "n0"), single("a", "n1")).arrives(kaiMembers("g", 2)).after(SETTLE)
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler())
        .then(stage -> assertThat(stage.world().scheduler().room().reservations()).singleElement().satisfies(held -> {
          assertThat(held.request())
              .hasToString("resumed reclaim for default/g-0 on n0, default/g-1 on n1, waiting for default/a-on-n0, default/a-on-n1");
          assertThat(held.request().isAllOrNothing()).isTrue();
        }))
        .after(GONE).then(evicted("a-on-n0", "a-on-n1")).then(bound("g", 2)).run();
  }

  @Test
  void aRestartedSchedulerHoldsNoRoomForAPartOfAGang() {
    fair(0, nodes(1, 1)).when("b gets a quota", stage -> stage.update(KaiQueue.of("b", "").withQuota("cpu", 2000)))
        .with(gang("g", "b", 2)).running(single("a", "n1")).when("no scheduler runs", stage -> stage.crashScheduler())
        .arrives(kaiMembers("g", 2, (pod, i) -> i == 1 ? pod.nominatedNodeName("n0") : pod))
        .when("a scheduler starts", stage -> stage.startScheduler()).after(SETTLE).then(evicted("a-on-n1"))
        .after(GONE).then(bound("g", 2)).run();
  }

  @Test
  void theReclaimOfAGangEndsWholeWhenOneMemberIsDeleted() {
    fair(0, nodes(1, 1)).kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(25)))
        .when("b gets a quota", stage -> stage.update(KaiQueue.of("b", "").withQuota("cpu", 2000)))
        .with(gang("g", "b", 2)).running(single("a", "n0"), single("a", "n1")).arrives(kaiMembers("g", 2)).after(SETTLE)
        .then(stage -> assertThat(stage.world().nominations()).hasSize(2))
        .when("a member is deleted", stage -> stage.delete("g-1")).then(stage -> assertThat(stage.world().nominations()).isEmpty()).run();
  }

  private static Scenario withGracePeriod(KaiPodGroup group, PodFixture... running) {
    return kai(nodes(4))
        .profile(it -> it.replace(KaiPodGroups.NAME, KaiPodGroups.factory(Map.of("stalenessGracePeriod", Duration.ofMinutes(2)))))
        .with(group).running(running);
  }

  @Test
  void onlyTheSubgroupThatStaysBelowItsMinimumIsEvictedAfterTheGracePeriod() {
    List<Map<String, Object>> subGroups = List.of(Map.of("name", "s0", "minMember", 2), Map.of("name", "s1", "minMember", 2));
    withGracePeriod(kaiGroup("g", 1).withSpec(new KaiPodGroup.Spec("q", null, null, null, 1, subGroups, null)),
        kaiMembers("g", 4, (pod, i) -> pod.label("kai.scheduler/subgroup-name", "s" + i / 2).on("n0")))
        .when("a member is lost", stage -> stage.delete("g-3")).after(Duration.ofSeconds(110)).then(bound("g", 3))
        .after(GONE).then(evicted("g-2")).run();
  }

  @Test
  void aGangThatIsWholeAgainInTimeStaysAndSoDoesAnyWithoutTheArgument() {
    PodFixture[] running = kaiMembers("g", 2, (pod, i) -> pod.on("n0"));
    withGracePeriod(kaiGroup("g", 2), running).when("a member is lost", stage -> stage.delete("g-1")).after(GONE)
        .arrives(pod("g-2").annotation(KaiPodGroup.ANNOTATION, "g")).after(Duration.ofMinutes(3)).then(evicted()).run();
    kai(nodes(4)).with(kaiGroup("g", 3)).running(running).after(Duration.ofMinutes(4)).then(evicted()).run();
  }
}
