package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.internal.gangs.Gangs;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reclaim, preemption and backfill together: a quota protects its jobs, and no job is evicted without a lasting gain. */
class NeedlessEvictionsScenarioTest {
  private static final Duration UNTIL_ROOM_IS_HELD = ofMinutes(18);
  private static final int URGENT = 75;

  /** Returns nodes with eight GPUs each, and the queue plugins of the recommended profile for GPU clusters. */
  private static Scenario batchCluster(int nodes) {
    var minimumRunTimes = Map.of("defaultReclaimMinRuntime", "2m", "defaultPreemptMinRuntime", "2m");
    return cluster(FairShareSettings.kai(minimumRunTimes), IntStream.range(0, nodes).map(i -> 8).toArray())
        .using(QueueCapacity.NAME, QueueCapacity.factory(Map.of("preemptAtLimit", true)))
        .using(KaiPodGroups.NAME, KaiPodGroups.factory())
        .using(Backfill.NAME, Backfill.factory());
  }

  private static PodFixture job(String queue, String name, int gpus) {
    return in(queue, name, gpus).restartPolicy("Never");
  }

  private static KaiPodGroup gangOfTwo(String queue, String name) {
    return KaiPodGroup.of("default", name, queue).withMinMember(2);
  }

  private static PodFixture[] twoMembers(String queue, String gang, int gpus, int priority) {
    return IntStream.range(0, 2).mapToObj(i -> job(queue, gang + i, gpus).annotation(KaiPodGroup.ANNOTATION, gang).priority(priority))
        .toArray(PodFixture[]::new);
  }

  /** Queue a runs its quota and waits to borrow n1. Then b, which uses one of its eight GPUs there, asks for a second. */
  private static Scenario anOwnerAsksForRoomHeldForABorrower(String preemptibility) {
    return batchCluster(2).with(queue("a", "", 8), queue("b", "", 8))
        .running(job("a", "a-running", 8).label("kai.scheduler/preemptibility", preemptibility).on("n0"), job("b", "b-running", 1).on("n1"))
        .arrives(job("a", "borrower", 8)).after(UNTIL_ROOM_IS_HELD)
        .then(stage -> assertThat(stage.pod("borrower")).isPendingBecause("room is held"))
        .arrives(job("b", "owner", 1)).after(ofMinutes(5));
  }

  @Test
  void aRunningJobIsNotEvictedBecauseItsQueueHoldsRoom() {
    anOwnerAsksForRoomHeldForABorrower("preemptible").then(evicted()).then(placed("owner", 1)).run();
  }

  @Test
  void aJobWithinItsQuotaPassesTheRoomHeldForABorrower() {
    anOwnerAsksForRoomHeldForABorrower("non-preemptible").then(stage -> assertThat(stage.pod("owner")).isOn("n1").evictsNobody()).run();
  }

  /** Two GPUs are free on n2, but its CPUs are in use, so the scores prefer the held node n1. */
  private static Scenario withRoomBesideTheHold(int quotaOfHolder) {
    return batchCluster(3).with(queue("a", "", quotaOfHolder), queue("b", "", 12), queue("c", "", 0))
        .running(in("a", "a-server", 8).on("n0"), job("b", "b-job", 1).on("n1"), in("b", "b-server", 6).cpu("50").on("n2"))
        .arrives(job("a", "holder", 8)).after(UNTIL_ROOM_IS_HELD);
  }

  @Test
  void anOwnerTakesHeldRoomOnlyWhenItFitsNowhereElseAndTheHolderKeepsItsTurn() {
    withRoomBesideTheHold(8)
        .arrives(job("b", "first", 2)).then(stage -> assertThat(stage.pod("first")).isOn("n2"))
        .arrives(job("b", "second", 2)).then(stage -> assertThat(stage.pod("second")).isOn("n1"))
        .arrives(job("b", "above-quota", 2), job("c", "without-quota", 1)).after(ofMinutes(10))
        .then(placed("above-quota", 0)).then(placed("without-quota", 0))
        .then(stage -> assertThat(stage.pod("holder")).isPendingBecause("room is held for this job on node n1"))
        .then(evicted()).run();
  }

  @ParameterizedTest
  @CsvSource({"1, n2", "2, n1"})
  void aGangWithinItsQuotaTakesHeldRoomOnlyWhenItFitsNowhereElse(int gpus, String node) {
    withRoomBesideTheHold(8).when("a gang is declared", stage -> stage.create(gangOfTwo("b", "gang")))
        .arrives(twoMembers("b", "gang", gpus, 0))
        .after(ofMinutes(1))
        .then(stage -> assertThat(stage.pod("gang0")).isOn(node)).then(stage -> assertThat(stage.pod("gang1")).isOn(node)).run();
  }

  @Test
  void aGangDoesNotPassAHoldIfOnlyEachMemberIsWithinTheQuota() {
    withRoomBesideTheHold(8).when("a gang is declared", stage -> stage.create(gangOfTwo("b", "gang")))
        .arrives(twoMembers("b", "gang", 3, 0)).after(ofMinutes(1)).then(placed("gang", 0)).run();
  }

  @Test
  void noOwnerPassesTheHoldOfAJobWithinItsOwnQuota() {
    withRoomBesideTheHold(16).arrives(job("b", "owner", 3)).after(ofMinutes(1)).then(placed("owner", 0)).then(evicted()).run();
  }

  @Tag("slow")
  @Test
  void queuesThatRunExactlyTheirQuotasDoNotEvictEachOther() {
    Scenario scenario = batchCluster(8).with(queue("a", "", 24), queue("b", "", 24), queue("c", "", 16), gangOfTwo("a", "borrower"))
        .running(job("c", "running-c0", 5).on("n6"), job("c", "running-c1", 5).on("n7"));
    for (int i = 0; i < 12; i++) {
      scenario.running(job("a", "running-a" + i, 2).on("n" + i / 4), job("b", "running-b" + i, 2).on("n" + (3 + i / 4)));
    }
    scenario.arrives(twoMembers("a", "borrower", 8, 0)).after(UNTIL_ROOM_IS_HELD);
    for (int i = 0; i < 12; i++) {
      scenario.arrives(job("a", "later-a" + i, 2), job("b", "later-b" + i, 2));
    }

    scenario.after(ofMinutes(30)).then(stage -> assertThat(stage.world().removed()).noneMatch(name -> name.startsWith("running"))).run();
  }

  @Tag("slow")
  @ParameterizedTest(name = "limit {0}")
  @ValueSource(ints = {16, -1})
  void nothingIsPreemptedForAGangWhileAnOwnerWaitsThatWouldReclaimIt(int limit) {
    batchCluster(3)
        .with(queue("a", "", 8).withLimit("gpu", limit), queue("b", "", 16), gangOfTwo("a", "urgent"), gangOfTwo("b", "owner"))
        .running(job("a", "a-running", 8).on("n0"), job("b", "b-running", 4).on("n1")).after(ofMinutes(10))
        .arrives(twoMembers("b", "owner", 6, 0)).after(ofMinutes(1))
        .arrives(twoMembers("a", "urgent", 8, URGENT)).after(ofMinutes(60))
        .then(evicted())
        .when("the owner gives up", stage -> Stream.of("owner0", "owner1").forEach(stage::delete)).after(ofMinutes(1))
        .then(placed("urgent", 2))
        .run();
  }

  @Test
  void nothingIsPreemptedForAPodThatAWaitingOwnerWouldReclaim() {
    batchCluster(1).with(queue("a", "", 4), queue("b", "", 6)).running(job("a", "a-running", 4).on("n0")).after(ofMinutes(10))
        .arrives(IntStream.range(0, 5).mapToObj(i -> job("b", "misfit" + i, 1).nodeSelector("pool", "other")).toArray(PodFixture[]::new))
        .arrives(job("b", "owner", 6)).after(ofMinutes(1))
        .arrives(job("a", "urgent", 8).priority(URGENT)).after(ofMinutes(3))
        .then(stage -> assertThat(stage.pod("urgent")).isPendingBecause("pod default/owner of another queue waits"))
        .then(evicted()).run();
  }

  /** The victim could start again on n1. If a then borrows, the owner may reclaim n0, which a pod of four GPUs keeps from it now. */
  @Test
  void aPodPreemptsWithinItsQuotaAlthoughItsVictimWouldStartAgain() {
    batchCluster(2).with(queue("a", "", 8), queue("b", "", 8), queue("c", "", 4))
        .running(job("a", "a-running", 4).ownerReference("example.com/v1", "Run", "run").on("n0"), job("c", "c-running", 4).on("n1"))
        .after(ofMinutes(10)).arrives(job("b", "owner", 8)).after(ofMinutes(1))
        .arrives(job("a", "urgent", 8).priority(URGENT)).after(ofMinutes(1))
        .then(placed("urgent", 1)).then(evicted("a-running")).run();
  }

  @Test
  void aPodPreemptsAboveItsQuotaIfTheWaitingOwnerCouldNotUseTheRoom() {
    batchCluster(1).with(queue("a", "", 4), queue("b", "", 6)).running(job("a", "a-running", 4).on("n0")).after(ofMinutes(10))
        .arrives(job("b", "owner", 6).nodeSelector("pool", "other")).after(ofMinutes(1))
        .arrives(job("a", "urgent", 8).priority(URGENT)).after(ofMinutes(1))
        .then(placed("urgent", 1)).then(evicted("a-running")).run();
  }

  @Test
  void aPodPreemptsAboveItsQuotaIfTheWaitingOwnerMayNotReclaimEnough() {
    batchCluster(1).with(queue("a", "", 6), queue("b", "", 8))
        .running(job("a", "a-low", 4).on("n0"), job("a", "a-medium", 4).priority(10).on("n0")).after(ofMinutes(10))
        .arrives(job("b", "owner", 8)).after(ofMinutes(1))
        .arrives(job("a", "urgent", 4).priority(URGENT)).after(ofMinutes(20))
        .then(placed("urgent", 1)).then(evicted("a-low")).run();
  }

  @Test
  void anUrgentPodDoesNotWaitOutALongGracePeriodOfAnotherQueue() {
    cluster(8, 8).with(queue("a", "", 8).withWeight("gpu", 0), queue("b", "", 8))
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)))
        .running(in("a", "own", 8).on("n0"), in("b", "slow", 8).terminationGracePeriodSeconds(3600).on("n1"))
        .when("the slow pod begins to end", stage -> stage.delete("slow"))
        .arrives(in("a", "urgent", 1).priority(URGENT)).after(ofMinutes(2))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n0")).run();
  }

  @Test
  void anOwnerPassesTheHoldOfAJobThatBorrowsWithinAnotherDepartment() {
    batchCluster(1).with(queue("east", "", 8), queue("a", "east", 2), queue("west", "", 2), queue("b", "west", 2))
        .running(job("b", "b-running", 1).on("n0")).arrives(job("a", "borrower", 8)).after(UNTIL_ROOM_IS_HELD)
        .then(stage -> assertThat(stage.pod("borrower")).isPendingBecause("room is held"))
        .arrives(job("b", "owner", 1)).then(placed("owner", 1)).run();
  }

  @Test
  void withoutFairShareAPodTakesWhatAnotherQueuesPreemptionLeavesOver() {
    Scenario.withNodes(Gangs.nodes(8, 8)).strict().inThisOrderOnly().using(QueueCapacity.NAME, QueueCapacity.factory())
        .kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(30))).with(queue("a", "", 0), queue("b", "", 0))
        .running(in("a", "a-low", 0).cpu("8").on("n0"), in("b", "b-low", 0).cpu("8").on("n1"))
        .arrives(in("a", "urgent0", 0).cpu("1").priority(URGENT), in("b", "urgent1", 0).cpu("1").priority(URGENT)).after(ofMinutes(1))
        .then(placed("urgent", 2)).then(evicted("a-low")).run();
  }

  /** The gate closes while the pod waits at the limit, where the scheduling queue does not ask it again. */
  @Test
  void nothingIsEvictedForAPodThatAUsersGateWouldKeepOut() {
    var open = new AtomicBoolean(true);
    var gate = new PreEnqueuePlugin() {
      @Override
      public String name() {
        return "Gate";
      }

      @Override
      public Status preEnqueue(PodInfo pod) {
        return open.get() ? Status.SUCCESS : Status.unresolvable("closed");
      }
    };
    batchCluster(2).using("Gate", handle -> gate).with(queue("a", "", 8).withLimit("gpu", 8)).arrives(job("a", "young", 8))
        .arrives(job("a", "urgent", 8).priority(URGENT)).when("the gate closes", stage -> open.set(false)).after(UNTIL_ROOM_IS_HELD)
        .then(evicted())
        .when("the gate opens", stage -> open.set(true)).after(ofMinutes(7))
        .then(placed("urgent", 1)).run();
  }

  /** The first pod may reclaim. The second is above its queue's share, and could only preempt. */
  @Test
  void aPodDoesNotPreemptWhileAReclaimFreesEnoughRoomForItToo() {
    cluster(8, 8).with(queue("a", "", 9), queue("b", "", 7))
        .kubelets(kubelets -> kubelets.withTerminationDelay(ofSeconds(30)))
        .running(in("a", "own", 8).on("n0"), in("b", "borrower", 8).on("n1"))
        .arrives(in("a", "urgent0", 1).priority(URGENT), in("a", "urgent1", 1).priority(URGENT)).after(ofMinutes(10))
        .then(placed("urgent", 2))
        .then(evicted("borrower"))
        .run();
  }
}
