package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.queues.scenarios.queues.SharedCluster.waitingAtLimits;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.AffinityKind.REQUIRED;
import static io.berth.testkit.Fixtures.matching;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.ExtensionPoint;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.FairShare;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReclaimScenarioTest {
  private static final String HOST = "kubernetes.io/hostname";
  private static final KaiQueue A = queue("a", "", 2);
  private static final KaiQueue B = queue("b", "", 2);

  private static PodFixture member(String name, String node) {
    return in("b", name, 1).annotation(KaiPodGroup.ANNOTATION, "job").on(node);
  }

  private static KaiPodGroup job(int minMember) {
    return KaiPodGroup.of("default", "job", "b").withMinMember(minMember);
  }

  private static Node host(String name, int gpus) {
    return node(name).label(HOST, name).cpu("8").resource(SharedCluster.GPU, "" + gpus).obj();
  }

  private static Node inZone(String name) {
    return node(name).label("zone", "z").cpu("8").resource(SharedCluster.GPU, "2").obj();
  }

  @Test
  void aQueueTakesItsShareBackAndNoMore() {
    cluster(4).with(A, B).running(many("b", 4, pod -> pod.on("n0").priority(9))).arrives(many("a", 4)).after(SETTLE)
        .then(evicted("b2", "b3")).then(placed("a", 2))
        .then(stage -> assertThat(stage.cluster().events()).anySatisfy(
            event -> assertThat(event.note()).endsWith("of queue a on node n0 because queue b uses 4, over its GPU share of 2")))
        .then(stage -> assertThat(stage.pod("a3")).isPendingBecause("reclaim: queue a would exceed its fair share of GPU")).run();
  }

  @Test
  void nothingIsEvictedForAPodThatCannotUseTheRoom() {
    cluster(1, 1, 1).with(A, queue("b", "", 0)).running(in("b", "b0", 1).on("n0"), in("b", "b1", 1).on("n1"), in("b", "b2", 1).on("n2"))
        .arrives(in("a", "large", 2), in("a", "polite", 1).preemptionPolicy("Never")).after(SETTLE).then(evicted()).run();
  }

  @Test
  void aPodAsksEvenIfPostFilterDoesNotReachThePlugin() {
    cluster(4).profile(profile -> profile.disableAt(ExtensionPoint.POST_FILTER, FairShare.NAME)).without("DefaultPreemption")
        .with(A, B).running(many("b", 4, "n0")).arrives(many("a", 1)).after(SETTLE).then(placed("a", 1)).run();
  }

  @Test
  void nonPreemptiblePodsAreNeverVictims() {
    cluster(4).with(A, B).running(many("b", 4, pod -> pod.on("n0").label("kai.scheduler/preemptibility", "non-preemptible")))
        .arrives(many("a", 1)).after(SETTLE).then(evicted()).run();
  }

  @Test
  void systemCriticalPodsAreNeverVictims() {
    cluster(4).with(A, B)
        .running(many("b", 4, pod -> pod.on("n0").priority(2_000_000_000).label("kai.scheduler/preemptibility", "preemptible")))
        .arrives(many("a", 1)).after(SETTLE).then(evicted()).run();
  }

  @Test
  void reclaimComesBeforePreemptionWithinTheQueue() {
    cluster(4).with(A, B).running(many("b", 3, "n0")).running(many("a", 1, "n0"))
        .arrives(in("a", "high", 1).priority(9)).after(SETTLE).then(evicted("b2")).run();
  }

  @ParameterizedTest
  @CsvSource({"preemptible, b2", "non-preemptible, a0"})
  void aPodThatWasRefusedUnderALimitAsksAgainBeforeItPreempts(String others, String victim) {
    KaiQueue parent = queue("x", "", 2);
    waitingAtLimits(cluster(4)).with(parent.withLimit("gpu", 1), queue("a", "x", 2), B).running(many("a", 1, "n0"))
        .running(many("b", 3, pod -> pod.on("n0").label("kai.scheduler/preemptibility", others)))
        .arrives(in("a", "high", 1).priority(9)).after(SETTLE).then(evicted())
        .arrives(pod("starts-a-round")).after(Duration.ofMillis(100))
        .when("the limit rises", stage -> stage.update(parent.withLimit("gpu", 2))).after(SETTLE).then(evicted(victim)).run();
  }

  @Test
  void aHigherPriorityPodCannotTakeRoomThatIsReleasedBitByBit() {
    cluster(2).with(A, queue("b", "", 0)).kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(25)))
        .running(in("b", "quick", 1).zeroTerminationGracePeriod().on("n0"), in("b", "slow", 1).on("n0"))
        .arrives(in("a", "a0", 2)).after(SETTLE).arrives(in("b", "urgent", 1).priority(9))
        .then(stage -> assertThat(stage.pod("urgent")).isPendingBecause("reserved for a reclaim"))
        .after(SETTLE).then(placed("a", 1)).then(evicted("quick", "slow")).run();
  }

  @Test
  void noPodRaisesTheSkewOfAReservedNode() {
    PodFixture spread = in("a", "a0", 2).label("app", "x").spreadConstraint(1, HOST, "DoNotSchedule", matching("app", "x"));
    cluster().with(A, queue("b", "", 0), host("n0", 2), host("n1", 0))
        .kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(25)))
        .running(in("b", "b0", 2).on("n0")).arrives(spread).after(SETTLE)
        .arrives(pod("counted").label("app", "x").nodeSelector(HOST, "n0"))
        .then(stage -> assertThat(stage.pod("counted")).isPendingBecause("topology domain reserved for a reclaim"))
        .after(SETTLE).then(placed("a", 1)).then(placed("counted", 1)).run();
  }

  @Test
  void aPodThatWasRefusedTheRoomDoesNotPreemptTheWinnerUntilDemandChanges() {
    cluster(4).with(A, B).running(in("b", "b0", 3).on("n0")).arrives(in("b", "b1", 3))
        .arrives(in("a", "large", 3).priority(9), in("a", "small", 2)).after(SETTLE).then(evicted("b0")).then(placed("small", 1))
        .arrives(pod("a-change")).after(SETTLE).then(evicted("b0", "small")).then(placed("large", 1)).run();
  }

  @Test
  void aParentsLimitIsReclaimedFromASiblingOnAnyNode() {
    cluster(1, 1, 8).with(queue("x", "", 2).withLimit("gpu", 2), queue("a", "x", 2), queue("b", "x", 0))
        .running(in("b", "b0", 1).zeroTerminationGracePeriod().on("n0"), in("b", "b1", 1).on("n1"))
        .arrives(in("b", "urgent", 1).priority(9), in("a", "a0", 2)).after(SETTLE)
        .then(evicted("b0", "b1")).then(stage -> assertThat(stage.pod("a0")).isOn("n2")).run();
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "3, 3", "4, 0"})
  void aPodGroupKeepsItsMinimumOrGoesAsAWhole(int minMember, int left) {
    cluster(2, 2).with(A, B, job(minMember)).running(member("b0", "n0"), member("b1", "n0"), member("b2", "n1"), member("b3", "n1"))
        .arrives(many("a", 1)).after(SETTLE).then(placed("b", left)).then(placed("a", 1)).run();
  }

  @Test
  void theMembersOfAVictimOnOtherNodesLeaveTheZoneToo() {
    cluster().with(A, queue("b", "", 0), job(2), inZone("n0"), inZone("n1"))
        .running(member("b0", "n0").label("app", "x"), member("b1", "n1").label("app", "x"))
        .arrives(in("a", "a0", 1).podAntiAffinity("zone", matching("app", "x"), REQUIRED)).after(SETTLE)
        .then(evicted("b0", "b1")).then(placed("a", 1)).run();
  }

  @Test
  void aPodGroupWithAProtectedMemberStaysAsAWhole() {
    cluster(2).with(A, queue("b", "", 1), job(2).withPreemptibility("semi-preemptible").withCorePods("b0"))
        .running(member("b0", "n0"), member("b1", "n0")).arrives(many("a", 1)).after(SETTLE).then(evicted()).run();
  }

  @Test
  void aPodGroupWhoseMinimumExceedsItsShareDoesNotAsk() {
    cluster(4).with(A, B, job(3)).running(many("a", 4, "n0"))
        .arrives(many("b", 3, pod -> pod.annotation(KaiPodGroup.ANNOTATION, "job"))).after(SETTLE).then(evicted()).run();
  }

  @Test
  void aPodGroupAboveItsShareIsNotToldToWaitForAProtection() {
    cluster(4).with(A.withMinRuntimes(null, "9h"), B, job(3)).running(many("a", 4, "n0"))
        .arrives(many("b", 3, pod -> pod.annotation(KaiPodGroup.ANNOTATION, "job"))).after(SETTLE)
        .then(stage -> assertThat(stage.pod("b0")).isPendingBecause("queue b would exceed its fair share of GPU")).run();
  }

  @Test
  void aPodGroupAsksOnlyIfAllMissingMembersFindRoom() {
    cluster(1).with(queue("a", "", 0), B, job(2)).running(many("a", 1, "n0"))
        .arrives(many("b", 2, pod -> pod.annotation(KaiPodGroup.ANNOTATION, "job"))).after(SETTLE).then(evicted())
        .then(stage -> assertThat(stage.pod("b0")).isPendingBecause("cannot reach minMember")).run();
  }

  @Test
  void aPodGroupSparesASmallJobIfItNeedsTheLargeOneAnyway() {
    cluster(1, 1, 1).with(A, queue("b", "", 1), job(2), KaiPodGroup.of("default", "pair", "a").withMinMember(2))
        .running(member("b0", "n0"), member("b1", "n1"), in("b", "single", 1).on("n2"))
        .arrives(many("a", 2, pod -> pod.annotation(KaiPodGroup.ANNOTATION, "pair"))).after(SETTLE)
        .then(evicted("b0", "b1")).then(placed("a", 2)).run();
  }

  @Test
  void aRefusedEvictionOfAGroupMemberIsRetried() {
    cluster(1, 1).with(A, queue("b", "", 0), job(2)).running(member("b0", "n0"), member("b1", "n1"))
        .when("a deletion fails", stage -> stage.faults().arm(WriteFault.failing().on(Verb.DELETE).atMost(1)))
        .arrives(many("a", 1)).after(SETTLE).then(placed("b", 0)).then(placed("a", 1)).run();
  }

  @Test
  void theBranchsMinimumRunTimeProtectsAJobDownToItsMinimum() {
    cluster(2).with(A, queue("x", "", 0).withMinRuntimes(null, "1m"), queue("b", "x", 0).withMinRuntimes(null, "9h"), job(1))
        .running(member("b0", "n0"), member("b1", "n0")).arrives(many("a", 2)).after(SETTLE).then(evicted("b1"))
        .then(stage -> assertThat(stage.pod("a1")).isPendingBecause("reclaimMinRuntime"))
        .after(Duration.ofMinutes(1)).then(placed("a", 2)).run();
  }

  @Test
  void aSmallVictimIsTakenFirstIfTheLargeOneWouldEndTheExcess() {
    cluster(4, 2).with(queue("a", "", 4), queue("b", "", 4))
        .running(in("b", "large", 3).on("n0"), in("b", "small", 1).priority(5).on("n0"), in("b", "other", 2).on("n1"))
        .arrives(in("a", "a0", 4)).after(SETTLE).then(evicted("large", "small")).run();
  }

  @Test
  void theVictimWithTheNeededPortIsFoundAndTheOthersAreSpared() {
    cluster(3).with(A, queue("b", "", 0)).running(many("b", 2, "n0")).running(in("b", "server", 1).priority(5).hostPort(80).on("n0"))
        .arrives(in("a", "a0", 1).hostPort(80)).after(SETTLE).then(evicted("server")).run();
  }

  @Test
  void aVictimCountsWithWhatItStillHoldsDuringADownsize() {
    cluster(0).with(A.withQuota("cpu", 4000), B.withQuota("cpu", 4000)).kubelets(options -> options.withResizeDelay(Duration.ofMinutes(1)))
        .running(in("b", "b0", 0).cpu("7").on("n0")).after(SETTLE)
        .when("b0 shrinks", stage -> stage.changePod("b0", pod -> pod.editSpec().editContainer(0).editResources()
            .addToRequests("cpu", new Quantity("1")).endResources().endContainer().endSpec()))
        .arrives(in("a", "a0", 0).cpu("4")).after(SETTLE).then(evicted("b0")).run();
  }

  @Test
  void aVictimWithoutADisruptionBudgetIsPreferred() {
    var budget = new PodDisruptionBudgetBuilder().withNewMetadata().withNamespace("default").withName("db").endMetadata()
        .withNewSpec().withNewSelector().addToMatchLabels("app", "db").endSelector().endSpec().build();
    cluster(1, 1).with(A, queue("b", "", 0), budget)
        .running(in("b", "db", 1).label("app", "db").on("n0"), in("b", "web", 1).priority(5).on("n1"))
        .arrives(many("a", 1)).after(SETTLE).then(evicted("web")).run();
  }

  @Test
  void aRestartedSchedulerWaitsForTheFirstVictim() {
    cluster(1, 1).with(A, queue("b", "", 0)).kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(25)))
        .running(in("b", "b0", 1).on("n0"), in("b", "b1", 1).on("n1")).arrives(many("a", 1)).after(SETTLE)
        .when("it restarts", stage -> stage.crashScheduler().startScheduler())
        .after(SETTLE).then(evicted("b1")).then(placed("a", 1)).run();
  }

  @Test
  void aVictimThatNeverEndsIsGivenUp() {
    cluster(1, 1).with(A, queue("b", "", 0)).running(in("b", "b0", 1).zeroTerminationGracePeriod().on("n0"), in("b", "b1", 1).on("n1"))
        .after(SETTLE).when("the kubelets hang", stage -> stage.world().kubelets().stop())
        .arrives(many("a", 1)).after(Duration.ofMinutes(2)).then(stage -> assertThat(stage.pod("a0")).isOn("n0")).run();
  }

  @ParameterizedTest
  @CsvSource({"false, 8", "true, 4"})
  void queuePriorityCountsWithinQuotaOnlyOnRequest(boolean optIn, int left) {
    cluster(FairShareSettings.kai(Map.of("queuePriorityInQuotaReclaim", optIn)), 12)
        .with(queue("a", "", 8).withPriority(90), queue("b", "", 8).withPriority(80))
        .running(many("b", 8, "n0")).running(many("a", 4, "n0")).arrives(in("a", "more", 4)).after(SETTLE)
        .then(placed("b", left)).then(placed("more", optIn ? 1 : 0)).run();
  }

  @Test
  void aLoweredLimitDrainsNothing() {
    cluster(12).with(B.withLimit("gpu", 10)).running(many("b", 8, "n0"))
        .when("the limit falls", stage -> stage.update(B.withLimit("gpu", 6))).arrives(in("b", "more", 1)).after(SETTLE)
        .then(evicted()).then(stage -> assertThat(stage.pod("more")).isHeldBecause("OverLimit")).run();
  }
}
