package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.members;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.scenario.internal.gangs.Gangs.upstream;
import static io.berth.testkit.Fixtures.pod;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.PreEnqueuePlugin;
import io.berth.framework.Status;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.StaleGangEviction;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gangs that have their nodes and cannot start. The queue {@code a} has a quota for all GPUs, and {@code b} has none. */
@Tag("gangs")
class StalledGangsScenarioTest {
  private static final String BACK_OFF = "ImagePullBackOff";
  private static final String RUNNING = "";

  private static final class OnHold implements PreEnqueuePlugin {
    @Override
    public String name() {
      return "OnHold";
    }

    @Override
    public Status preEnqueue(PodInfo pod) {
      return pod.labels().containsKey("hold") ? Status.unresolvable("on hold") : Status.SUCCESS;
    }
  }

  /** No pod starts by itself, so the test writes each status. */
  private static Scenario nodesWith(int... gpus) {
    return cluster(FairShare.factory(), gpus).using(Backfill.NAME, Backfill.factory()).with(queue("a", "", 32), queue("b", "", 0))
        .kubelets(options -> options.withStartDelay(ofHours(100)));
  }

  private static PodFixture[] gang(String name, int first, int count) {
    return IntStream.range(first, first + count).mapToObj(i -> member("a", name, i, 8)).toArray(PodFixture[]::new);
  }

  private static KaiPodGroup podGroup(String name) {
    return KaiPodGroup.of("default", name, "a").withMinMember(2);
  }

  private static PodFixture job(String queue, String name, int gpus) {
    return in(queue, name, gpus).restartPolicy("Never");
  }

  private static PodFixture member(String queue, String gang, int index, int gpus) {
    return job(queue, gang + index, gpus).annotation(KaiPodGroup.ANNOTATION, gang);
  }

  private static Consumer<Stage> reports(String name, String reason) {
    return stage -> {
      Pod pod = requireNonNull(stage.cluster().pod(name));
      var state = reason.equals(RUNNING) ? new ContainerStateBuilder().withNewRunning().endRunning()
          : new ContainerStateBuilder().withNewWaiting().withReason(reason).endWaiting();
      var status = new ContainerStatusBuilder().withName(pod.getSpec().getContainers().get(0).getName()).withState(state.build()).build();
      stage.cluster().updateStatus(ResourceKind.PODS, pod.edit().editStatus().withContainerStatuses(List.of(status)).endStatus().build());
    };
  }

  private static Consumer<Stage> holds(String name) {
    return stage -> stage.changePod(name, pod -> pod.editMetadata().addToLabels("hold", "yes").endMetadata());
  }

  private static Scenario reporting(Scenario cluster, String reason) {
    return cluster.with(podGroup("g")).arrives(gang("g", 0, 2)).after(ofSeconds(1)).then(placed("g", 2))
        .when("a kubelet reports", reports("g1", reason));
  }

  /** The gang was evicted a minute or two ago for the job {@code waiter}, and its replacement has been created. */
  private static Scenario replaced(Scenario cluster) {
    return reporting(cluster, BACK_OFF).arrives(job("b", "waiter", 8)).after(ofMinutes(37)).then(evicted("g0", "g1"))
        .arrives(gang("g", 2, 2));
  }

  @ParameterizedTest
  @ValueSource(strings = {BACK_OFF, "CreateContainerConfigError"})
  void aGangWithAnErrorIsBrokenAfterHalfAnHourAndGivesWay(String reason) {
    reporting(nodesWith(8, 8), reason).arrives(job("b", "waiter", 8))
        .after(ofMinutes(29)).then(stage -> assertThat(events(stage, "g", "GangBroken")).isEmpty())
        .after(ofMinutes(5)).then(evicted())
        .then(stage -> assertThat(events(stage, "g", "GangBroken")).singleElement().asString()
            .contains("gang default/g cannot start", "of pod g1 has reported " + reason, "pod default/waiter waits for the room"))
        .after(ofMinutes(3)).then(evicted("g0", "g1")).then(placed("waiter", 1))
        .then(stage -> assertThat(events(stage, "g", "GangEvicted")).singleElement().asString().contains(reason)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ContainerCreating", "PodInitializing", "AReasonOfTheFuture"})
  void aSlowStartIsNoError(String reason) {
    reporting(nodesWith(8, 8), reason).arrives(job("b", "waiter", 8)).after(ofHours(2)).then(evicted()).run();
  }

  /** The first job needs two gangs. The second needs the third gang, and the GPU that the first job leaves over. */
  @Test
  void twoJobsThatShareTheRoomOfAGangBothStart() {
    Scenario scenario = nodesWith(12);
    for (int gpus = 1; gpus <= 3; gpus++) {
      String name = "g" + gpus;
      scenario = scenario.with(podGroup(name))
          .arrives(job("a", name + "-0", gpus).annotation(KaiPodGroup.ANNOTATION, name),
              job("a", name + "-1", gpus).annotation(KaiPodGroup.ANNOTATION, name))
          .after(ofSeconds(2)).when("a kubelet reports", reports(name + "-1", BACK_OFF));
    }
    scenario.arrives(job("b", "waiter1", 5)).after(ofSeconds(2)).arrives(job("b", "waiter2", 7)).after(ofMinutes(37))
        .then(placed("waiter", 2)).run();
  }

  @Test
  void nothingHappensUntilAJobWaits() {
    reporting(nodesWith(8, 8), BACK_OFF).after(ofHours(2)).then(evicted())
        .then(stage -> assertThat(events(stage, "g", "GangBroken")).isEmpty())
        .arrives(job("b", "waiter", 8)).after(ofMinutes(7)).then(placed("waiter", 1)).run();
  }

  @Test
  void aJobThatCannotUseTheRoomEvictsNothing() {
    reporting(nodesWith(8, 8).with(queue("full", "", 0).withLimit("gpu", 4)), BACK_OFF)
        .arrives(job("b", "huge", 9), job("full", "limited", 8)).after(ofHours(1)).then(evicted()).run();
  }

  @Tag("slow")
  @Test
  void aJobFarBackInALongLineIsFoundWhileOthersKeepArriving() {
    Scenario story = reporting(nodesWith(8, 8).with(queue("full", "", 0).withLimit("gpu", 4)), BACK_OFF)
        .arrives(IntStream.range(0, 60).mapToObj(i -> job("b", "huge" + i, 9)).toArray(PodFixture[]::new))
        .arrives(job("full", "waiter", 8)).after(ofMinutes(30));
    for (int i = 0; i < 60; i++) {
      story.arrives(job("b", "late" + i, 9)).after(ofSeconds(10));
      if (i == 12) {
        story.when("the limit is raised", stage -> stage.update(queue("full", "", 0).withLimit("gpu", 8)));
      }
    }
    story.then(placed("waiter", 1)).run();
  }

  @Test
  void aGangStaysIfEnoughOfItsFailingMembersHaveJustRecovered() {
    nodesWith(8, 8, 8).with(podGroup("g")).arrives(gang("g", 0, 3)).after(ofSeconds(1))
        .when("two fail", reports("g0", BACK_OFF).andThen(reports("g1", BACK_OFF))).arrives(job("b", "waiter", 8)).after(ofMinutes(34))
        .when("one of them starts", reports("g1", RUNNING)).after(ofMinutes(10)).then(evicted()).run();
  }

  @Test
  void aJobAtTheLimitThatTheGangFillsGetsItsPlace() {
    Scenario cluster = cluster(FairShare.factory(), 8, 8, 8).with(queue("a", "", 16).withLimit("gpu", 16))
        .kubelets(options -> options.withStartDelay(ofHours(100)));
    reporting(cluster, BACK_OFF).arrives(job("a", "waiter", 8)).after(ofMinutes(37)).then(placed("waiter", 1)).run();
  }

  @Test
  void theGangStaysIfTheWaitingJobIsDeletedInItsGracePeriod() {
    reporting(nodesWith(8, 8), BACK_OFF).arrives(job("b", "waiter", 8)).after(ofMinutes(34))
        .when("the job is deleted", stage -> stage.delete("waiter")).after(ofMinutes(20)).then(placed("g", 2)).run();
  }

  @Test
  void theGangStaysIfTheWaitingJobIsPutOnHoldInItsGracePeriod() {
    reporting(nodesWith(8, 8).using(new OnHold()), BACK_OFF).arrives(job("b", "waiter", 8)).after(ofMinutes(34))
        .when("the job is held", holds("waiter")).after(ofMinutes(10)).then(evicted()).run();
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 34})
  void aGangThatRecoversStays(int minutes) {
    reporting(nodesWith(8, 8), BACK_OFF).arrives(job("b", "waiter", 8)).after(ofMinutes(minutes))
        .when("the pull works", reports("g1", RUNNING)).after(ofHours(1)).then(evicted()).run();
  }

  @Test
  void aPullBetweenTwoErrorsStopsTheClock() {
    reporting(nodesWith(8, 8), BACK_OFF).arrives(job("b", "waiter", 8)).after(ofMinutes(20))
        .when("the pull begins", reports("g1", "ContainerCreating")).after(ofMinutes(20))
        .when("it fails", reports("g1", "ErrImagePull")).after(ofMinutes(14)).then(evicted())
        .after(ofMinutes(3)).then(evicted("g0", "g1")).run();
  }

  @Test
  void theShortRunsOfACrashLoopDoNotRenewThePeriod() {
    Scenario story = reporting(nodesWith(8, 8), "CrashLoopBackOff").arrives(job("b", "waiter", 8));
    for (int restart = 0; restart < 8; restart++) {
      story.after(ofMinutes(4)).when("it restarts", reports("g1", RUNNING)).after(ofSeconds(20))
          .when("it crashes", reports("g1", "CrashLoopBackOff"));
    }
    story.after(ofMinutes(2)).then(evicted("g0", "g1")).run();
  }

  @Test
  void aSpareMemberWithAnErrorBreaksNoGang() {
    nodesWith(8, 8, 8).with(podGroup("g")).arrives(gang("g", 0, 3)).after(ofSeconds(1)).when("one fails", reports("g0", BACK_OFF))
        .arrives(job("b", "waiter", 8)).after(ofHours(1)).then(evicted())
        .when("a second fails", reports("g1", BACK_OFF)).after(ofMinutes(37)).then(evicted("g0", "g1", "g2")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"1, 1", "3, 2"})
  void onlyAsManyGangsGoAsTheWaitingGangNeeds(int nodes, int gangs) {
    PodFixture[] waiters = IntStream.range(0, nodes).mapToObj(i -> job("b", "w" + i, 8).annotation(KaiPodGroup.ANNOTATION, "w"))
        .toArray(PodFixture[]::new);
    reporting(nodesWith(8, 8, 8, 8).with(podGroup("h"), KaiPodGroup.of("default", "w", "b").withMinMember(nodes)), BACK_OFF)
        .arrives(gang("h", 0, 2)).after(ofSeconds(1)).when("the other gang fails", reports("h0", BACK_OFF)).arrives(waiters)
        .after(ofHours(1)).then(placed("w", nodes)).then(stage -> assertThat(stage.world().removed()).hasSize(2 * gangs)).run();
  }

  @Tag("slow")
  @Test
  void moreJobsThanOneReviewCanTryAllStartAfterOneGracePeriod() {
    int nodes = 70;
    int gangSize = 10;
    Scenario cluster = nodesWith(IntStream.range(0, nodes).map(_ -> 8).toArray());
    for (int i = 0; i < nodes / gangSize; i++) {
      String name = "g" + i + "-x";
      cluster = cluster.with(podGroup(name).withMinMember(gangSize)).arrives(gang(name, 0, gangSize)).after(ofSeconds(1))
          .when("a kubelet reports", reports(name + 0, BACK_OFF));
    }
    cluster.after(ofMinutes(29)).arrives(IntStream.range(0, nodes).mapToObj(i -> job("b", "w" + i, 8)).toArray(PodFixture[]::new))
        .after(ofMinutes(9)).then(placed("w", nodes)).run();
  }

  @Test
  void aJobInLeftOverRoomTakesOverTheGracePeriodWhenTheFirstClaimantIsDeleted() {
    reporting(nodesWith(8, 8), BACK_OFF).arrives(job("b", "first", 8)).after(ofSeconds(2)).arrives(job("b", "second", 8))
        .after(ofMinutes(34)).when("the first job is deleted", stage -> stage.delete("first"))
        .after(ofMinutes(3)).then(placed("second", 1)).run();
  }

  /** Each waiting gang needs the room of eight stalled ones. The trials that show this use up the budget of a review. */
  @Tag("slow")
  @Test
  void gracePeriodsGoOnWhileMoreJobsHaveLostTheirClaimsThanOneReviewCanTry() {
    int size = 16;
    Scenario story = nodesWith(size, size);
    for (int i = 0; i < size; i++) {
      String name = "g" + i + "-x";
      story.with(podGroup(name)).arrives(member("a", name, 0, 1), member("a", name, 1, 1)).after(ofSeconds(1))
          .when("a kubelet reports", reports(name + 0, BACK_OFF));
    }
    story.after(ofMinutes(30));
    for (String name : List.of("v", "w")) {
      story.with(KaiPodGroup.of("default", name, "b").withMinMember(size))
          .arrives(IntStream.range(0, size).mapToObj(i -> member("b", name, i, 1)).toArray(PodFixture[]::new));
    }
    story.after(ofMinutes(3)).when("each waiting gang loses a member", stage -> stage.delete("v0").delete("w0"))
        .arrives(member("b", "v", size, 1), member("b", "w", size, 1))
        .after(ofMinutes(4)).then(placed("v", size)).then(placed("w", size)).run();
  }

  @Test
  void aGracePeriodSurvivesARestartOfTheGangBesideMoreJobsThanOneReviewCanTry() {
    reporting(nodesWith(16), BACK_OFF).arrives(job("b", "waiter", 16)).after(ofMinutes(32))
        .arrives(IntStream.range(0, 60).mapToObj(i -> job("b", "huge" + i, 17)).toArray(PodFixture[]::new)).after(ofMinutes(1))
        .when("the gang loses a member", stage -> stage.delete("g0")).after(ofSeconds(20)).arrives(gang("g", 2, 1))
        .after(ofSeconds(10)).then(placed("g2", 1)).after(ofSeconds(210)).then(placed("waiter", 1)).run();
  }

  /** Two gangs of two nodes are stalled. The job {@code first} has claimed one of them, and leaves a node over. */
  private static Scenario withANodeLeftOver() {
    return reporting(nodesWith(8, 8, 8, 8).with(podGroup("h")), BACK_OFF)
        .arrives(gang("h", 0, 2)).after(ofSeconds(1)).when("the other gang fails", reports("h0", BACK_OFF)).after(ofMinutes(31))
        .arrives(job("b", "first", 8)).after(ofSeconds(30));
  }

  @Test
  void aGangThatHasOutgrownItsPlaceInLeftOverRoomClaimsMore() {
    withANodeLeftOver().with(KaiPodGroup.of("default", "w", "b").withMinMember(2))
        .arrives(member("b", "w", 0, 4), member("b", "w", 1, 4)).after(ofSeconds(30))
        .when("the minimum is raised", stage -> stage.update(KaiPodGroup.of("default", "w", "b").withMinMember(3)))
        .arrives(member("b", "w", 2, 4)).after(ofMinutes(7)).then(placed("w", 3)).run();
  }

  @Test
  void aJobThatAPluginNowHoldsKeepsNoLeftOverRoomFromOthers() {
    withANodeLeftOver().using(new OnHold()).with(KaiPodGroup.of("default", "w", "b").withMinMember(3))
        .arrives(job("b", "second", 8)).after(ofSeconds(30))
        .when("it is held", holds("second"))
        .arrives(member("b", "w", 0, 8), member("b", "w", 1, 8), member("b", "w", 2, 8)).after(ofMinutes(7)).then(placed("w", 3)).run();
  }

  @Test
  void theReplacementReclaimsItsQuotaOnlyAfterOneMorePeriod() {
    replaced(nodesWith(8, 8)).after(ofMinutes(27)).then(placed("waiter", 1))
        .then(stage -> assertThat(stage.pod("g2")).isHeldBecause("its last pods could not start (ImagePullBackOff)"))
        .after(ofMinutes(5)).then(placed("waiter", 0)).then(placed("g", 2)).run();
  }

  @Test
  void theReplacementPreemptsNothingAtItsLimitMeanwhile() {
    Scenario cluster = cluster(FairShare.factory(), 8, 8, 8).with(queue("a", "", 16).withLimit("gpu", 16))
        .kubelets(options -> options.withStartDelay(ofHours(100)));
    reporting(cluster, BACK_OFF).arrives(job("a", "waiter", 8).priority(-5)).after(ofMinutes(37)).arrives(gang("g", 2, 2))
        .after(ofMinutes(27)).then(placed("waiter", 1)).after(ofMinutes(5)).then(placed("g", 2)).run();
  }

  @Test
  void theReplacementLetsLaterJobsPassAndTakesRoomThatNobodyWaitsFor() {
    replaced(nodesWith(8, 8)).after(ofMinutes(1)).arrives(job("b", "second", 8), job("b", "third", 8)).after(ofMinutes(1))
        .when("two jobs end", stage -> stage.delete("waiter").delete("second")).after(ofMinutes(2)).then(placed("third", 1))
        .then(placed("g", 0)).when("the last job ends", stage -> stage.delete("third")).after(ofMinutes(1)).then(placed("g", 2)).run();
  }

  @Test
  void aNewLeaderKeepsTheTimeOfTheErrorAndTheReplacementsPeriod() {
    Consumer<Stage> restart = stage -> stage.crashScheduler().startScheduler();
    reporting(nodesWith(8, 8).withStoredState(), BACK_OFF).arrives(job("b", "waiter", 8)).after(ofMinutes(20)).when("a restart", restart)
        .after(ofMinutes(17)).then(evicted("g0", "g1")).arrives(gang("g", 2, 2)).after(ofMinutes(5)).when("a restart", restart)
        .after(ofMinutes(20)).then(placed("waiter", 1)).after(ofMinutes(7)).then(placed("g", 2)).run();
  }

  @Test
  void aGangThatHasTurnedItsEvictionOffIsOnlyReported() {
    KaiPodGroup group = podGroup("g");
    group.getMetadata().setAnnotations(Map.of(PodGroupSource.STALENESS_GRACE_PERIOD, "-1s"));
    nodesWith(8, 8).with(group).arrives(gang("g", 0, 2)).after(ofSeconds(1)).when("a kubelet reports", reports("g1", BACK_OFF))
        .arrives(job("b", "waiter", 8)).after(ofHours(1)).then(evicted())
        .then(stage -> assertThat(events(stage, "g", "GangBroken")).hasSize(1)).run();
  }

  @ParameterizedTest
  @CsvSource({"'', 0", "-1s, 0", "10m, 1"})
  void aGangOfKubernetesGivesWayOnlyWithThePlugin(String period, int waitersPlaced) {
    Scenario cluster = upstream(nodes(2)).inThisOrderOnly().kubelets(options -> options.withStartDelay(ofHours(100)));
    if (!period.isEmpty()) {
      cluster.using(StaleGangEviction.NAME, StaleGangEviction.factory(Map.of("startErrorPeriod", period)));
    }
    cluster.with(group("g", 2)).arrives(members("g", 2)).after(ofSeconds(1)).when("a kubelet reports", reports("g-1", BACK_OFF))
        .arrives(pod("waiter").cpu("1")).after(ofMinutes(waitersPlaced == 1 ? 17 : 60)).then(placed("waiter", waitersPlaced))
        .then(stage -> assertThat(events(stage, "g", "GangBroken")).hasSize(waitersPlaced)).run();
  }

  @Test
  void aPeriodOfZeroIsRefused() {
    assertThatThrownBy(() -> StaleGangEviction.factory(Map.of("startErrorPeriod", "0s"))).hasMessageContaining("is zero");
  }
}
