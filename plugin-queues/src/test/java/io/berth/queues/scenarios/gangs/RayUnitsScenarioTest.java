package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.RayFormat.KAI;
import static io.berth.queues.scenarios.gangs.RayFormat.cluster;
import static io.berth.queues.scenarios.gangs.RayFormat.other;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;

import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The pods of Ray that start and leave together: the hosts of a replica, and each cluster of a RayService, without the submitter. */
class RayUnitsScenarioTest {
  private static final Duration LONG = Duration.ofMinutes(3);
  private static final Duration MOMENT = Duration.ofMillis(500);

  private static PodFixture urgent() {
    return other("urgent").priority(10);
  }

  /** Two replicas of two hosts, of which one is needed. Replica b is the younger. */
  private static Scenario twoReplicas(RayFormat format) {
    return cluster(1, 1, 1, 1).with(format.group(1, 2)).arrives(format.head("ray"), format.host("a", 0), format.host("a", 1)).after(LONG)
        .arrives(format.host("b", 0), format.host("b", 1)).after(SETTLE).then(bound("ray", 5));
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "KUBERNETES")
  void aReplicaLeavesWholeAndComesBackOnlyWhole(RayFormat format) {
    twoReplicas(format).arrives(urgent()).after(LONG).then(evicted("ray-gpu-b0", "ray-gpu-b1"))
        .arrives(format.host("c", 0)).after(MOMENT).arrives(format.host("c", 1)).after(LONG).then(bound("ray-gpu-c", 0))
        .when("the preemptor ends", stage -> stage.delete("urgent")).after(LONG).then(bound("ray-gpu-c", 2)).run();
  }

  @Test
  void aPodThatNeedsOneNodeEvictsOneWholeReplica() {
    twoReplicas(KAI).arrives(urgent()).after(LONG).then(evicted("ray-gpu-b0", "ray-gpu-b1")).run();
  }

  @Test
  void aReplicaWithAGatedHostAsksForNoRoom() {
    cluster(1, 1, 1, 1).with(KAI.group(1, 2)).arrives(KAI.head("ray"), KAI.host("a", 0), KAI.host("a", 1))
        .arrives(other("low-0").priority(-5), other("low-1").priority(-5)).after(LONG)
        .arrives(KAI.host("b", 0), KAI.host("b", 1).schedulingGates("example.com/wait")).after(LONG).then(evicted())
        .when("the gate opens", stage -> stage.changePod("ray-gpu-b1", pod -> pod.editSpec().withSchedulingGates(List.of()).endSpec()))
        .after(LONG).then(evicted("low-0", "low-1")).run();
  }

  @Test
  void theMinimumIsMadeOfWholeReplicas() {
    cluster(1, 1, 1).with(KAI.group(1, 2)).arrives(KAI.head("ray"), KAI.host("a", 0), KAI.host("b", 0)).after(MOMENT)
        .arrives(KAI.host("b", 1), KAI.host("a", 1)).after(LONG).then(bound("ray-gpu-a", 2)).then(bound("ray-gpu-b", 0)).run();
  }

  @Test
  void aScaleDownByOneReplicaEvictsNothing() {
    twoReplicas(KAI).when("one host is deleted", stage -> stage.delete("ray-gpu-b0")).after(MOMENT)
        .when("and the other", stage -> stage.delete("ray-gpu-b1")).after(SETTLE).arrives(other("next")).then(bound("next", 1))
        .after(LONG).then(evicted()).run();
  }

  @Test
  void theHeadOfAGangWithoutSubgroupsIsNoSpareEvenIfItIsTheYoungest() {
    RayFormat format = RayFormat.SCHEDULER_PLUGINS;
    cluster(1, 2).with(format.group(1, 1)).running(format.worker("ray", "0").on("n1"), format.worker("ray", "1").on("n1"))
        .arrives(format.head("ray").cpu("1")).after(SETTLE).arrives(urgent().nodeSelector("kubernetes.io/hostname", "n0")).after(LONG)
        .then(evicted("ray-head", "ray-gpu-0", "ray-gpu-1")).run();
  }

  private static Scenario serving(RayFormat format, int cpus) {
    return cluster(cpus).with(format.group(2, 1)).arrives(format.head("old"), format.worker("old", "0"), format.worker("old", "1"))
        .after(SETTLE).then(bound("old", 3));
  }

  private static Scenario upgraded(Scenario serving, RayFormat format) {
    return serving.arrives(format.head("new")).after(MOMENT).arrives(format.worker("new", "0")).after(MOMENT)
        .arrives(format.worker("new", "1")).after(LONG);
  }

  @ParameterizedTest
  @EnumSource(names = {"KAI", "KAI_WITHOUT_SUBGROUPS"})
  void theNextClusterStartsOnlyWhole(RayFormat format) {
    upgraded(serving(format, 4).arrives(other("guest").priority(0)), format).then(bound("new", 0))
        .when("room comes free", stage -> stage.delete("guest")).after(LONG).then(bound("new", 3))
        .when("the old cluster is deleted", stage -> stage.delete("old-head").delete("old-gpu-0").delete("old-gpu-1")).after(LONG)
        .then(evicted()).then(bound("new", 3)).run();
  }

  @Test
  void theNextClusterPreemptsOnlyIfItsQueueHasRoomForAllOfIt() {
    Scenario beside =
        serving(KAI, 4).when("a limit", stage -> stage.update(KaiQueue.of("q", "").withQuota("cpu", -1).withLimit("cpu", 3000)))
            .arrives(other("guest").priority(-10)).after(SETTLE);
    upgraded(beside, KAI).then(evicted()).then(bound("new", 0)).run();
    upgraded(serving(KAI, 4).arrives(other("guest").cpu("2").priority(-10)), KAI).then(evicted("guest")).then(bound("new", 3)).run();
  }

  @Test
  void aSmallerClusterDoesNotWaitForTheMinimumOfTheOldOne() {
    serving(KAI, 3).arrives(KAI.head("new"), KAI.worker("new", "0")).after(SETTLE).then(bound("new", 2)).run();
  }

  @Test
  void clustersThatMakeTheMinimumOnlyTogetherStartTogether() {
    RayFormat format = RayFormat.SCHEDULER_PLUGINS;
    cluster(2).with(format.group(3, 1)).arrives(format.head("a"), format.worker("a", "0")).after(SETTLE).then(bound("a", 0))
        .arrives(format.head("b"), format.worker("b", "0")).after(SETTLE).then(bound("a", 2)).then(bound("b", 2)).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "KUBERNETES")
  void theSubmitterStartsBesideItsClusterAndMakesNoWorkerSpare(RayFormat format) {
    serving(format, 2).arrives(format.submitter()).after(SETTLE).then(bound("submitter", 1))
        .arrives(urgent()).after(LONG).then(evicted("old-head", "old-gpu-0", "old-gpu-1")).run();
  }
}
