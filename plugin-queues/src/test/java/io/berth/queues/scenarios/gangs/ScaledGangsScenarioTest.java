package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.RayFormat.SCHEDULER_PLUGINS;
import static io.berth.queues.scenarios.gangs.RayFormat.other;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A Ray cluster whose head and three workers are its minimum, and fill a node. The tests play KubeRay. */
class ScaledGangsScenarioTest {
  private static final Duration LONG = Duration.ofMinutes(3);

  private static Scenario running(RayFormat format) {
    return running(format, UnaryOperator.identity());
  }

  private static Scenario running(RayFormat format, UnaryOperator<PodFixture> change) {
    return RayFormat.cluster(3).withStoredState().with(format.group(3, 1))
        .arrives(Stream.of(format.head("ray"), format.worker("ray", "0"), format.worker("ray", "1"), format.worker("ray", "2")).map(change)
            .toArray(PodFixture[]::new))
        .after(SETTLE).then(bound("ray", 4));
  }

  private static Scenario grown(RayFormat format) {
    return running(format).when("the minimum is raised", stage -> stage.update(format.group(4, 1))).arrives(format.worker("ray", "3"))
        .after(SETTLE);
  }

  private static Scenario shrunk(RayFormat format) {
    return running(format).when("two workers are deleted", stage -> stage.delete("ray-gpu-1").delete("ray-gpu-2"))
        .after(Duration.ofSeconds(16));
  }

  private static Consumer<Stage> crash(String name) {
    return stage -> stage.changePod(name, pod -> pod.editStatus().withPhase("Failed").endStatus()).delete(name);
  }

  private static void restart(Stage stage) {
    stage.crashScheduler().startScheduler();
  }

  private static void isNotBroken(Stage stage) {
    assertThat(stage.world().removed()).isEmpty();
    assertThat(events(stage, "g", "GangBroken")).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aRaisedMinimumEvictsNothing(RayFormat format) {
    grown(format).after(LONG).then(ScaledGangsScenarioTest::isNotBroken).then(bound("ray", 4)).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"KAI_WITHOUT_SUBGROUPS", "SCHEDULER_PLUGINS", "KUBERNETES"})
  void aHeadKeepsRunningWhenItsFirstWorkersFindNoRoom(RayFormat format) {
    RayFormat.cluster(1).with(format.group(0, 1)).arrives(format.head("ray")).after(SETTLE).then(bound("ray", 1))
        .when("the minimum is raised", stage -> stage.update(format.group(2, 1)))
        .arrives(format.worker("ray", "0"), format.worker("ray", "1")).after(LONG).then(ScaledGangsScenarioTest::isNotBroken).run();
  }

  @ParameterizedTest
  @EnumSource(names = {"KAI", "KAI_WITHOUT_SUBGROUPS"})
  void aShrunkClusterKeepsServingWhileItsSuccessorWaits(RayFormat format) {
    shrunk(format).arrives(format.head("new"), format.worker("new", "0"), format.worker("new", "1"), format.worker("new", "2"))
        .after(LONG).then(ScaledGangsScenarioTest::isNotBroken).then(bound("ray", 2)).run();
  }

  @Test
  void aFirstReplicaWithSeveralHostsThatFindsNoRoomEvictsNothing() {
    shrunk(SCHEDULER_PLUGINS).arrives(other("next").cpu("2")).arrives(SCHEDULER_PLUGINS.host("a", 0), SCHEDULER_PLUGINS.host("a", 1))
        .after(LONG).then(ScaledGangsScenarioTest::isNotBroken).run();
  }

  @Test
  void aWorkerOfAnotherWorkerGroupIsNoReplacement() {
    running(SCHEDULER_PLUGINS).when("a deletion", stage -> stage.delete("ray-gpu-2"))
        .arrives(SCHEDULER_PLUGINS.worker("ray", "large").cpu("2").label("ray.io/group", "large")).after(LONG).then(evicted()).run();
  }

  @Test
  void aNewSchedulerDoesNotTakeAMissingHeadForAScaleDown() {
    RayFormat.cluster(2).with(SCHEDULER_PLUGINS.group(2, 1))
        .running(SCHEDULER_PLUGINS.worker("ray", "0").on("n0"), SCHEDULER_PLUGINS.worker("ray", "1").on("n0")).after(LONG)
        .then(evicted("ray-gpu-0", "ray-gpu-1")).run();
  }

  @Test
  void aNewSchedulerKnowsThatTheMinimumWasRaised() {
    grown(RayFormat.KAI).when("a restart", ScaledGangsScenarioTest::restart).after(LONG).then(ScaledGangsScenarioTest::isNotBroken).run();
  }

  @Test
  void aCrashAfterARaiseBreaksTheGang() {
    grown(RayFormat.KAI).when("a crash", crash("ray-gpu-0")).after(LONG).then(evicted("ray-head", "ray-gpu-1", "ray-gpu-2")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aScaleDownEvictsNothingAndFreesTheRoomWithinSeconds(RayFormat format) {
    shrunk(format).arrives(other("next").cpu("2")).then(bound("next", 1)).after(LONG).then(ScaledGangsScenarioTest::isNotBroken).run();
  }

  @Test
  void aNewSchedulerSeesThatTheGangWasScaledDown() {
    shrunk(SCHEDULER_PLUGINS).when("a restart", ScaledGangsScenarioTest::restart).after(LONG).then(ScaledGangsScenarioTest::isNotBroken)
        .run();
  }

  @Test
  void aShrunkGangCanReplaceAWorkerAndGrowAgain() {
    shrunk(SCHEDULER_PLUGINS).when("a crash", crash("ray-gpu-0")).after(SETTLE).arrives(SCHEDULER_PLUGINS.worker("ray", "3")).after(SETTLE)
        .then(bound("ray", 2)).arrives(SCHEDULER_PLUGINS.worker("ray", "4")).after(LONG).then(bound("ray", 3)).then(evicted()).run();
  }

  @Test
  void aScaleUpThatFindsNoRoomAndIsTakenBackEvictsNothing() {
    shrunk(SCHEDULER_PLUGINS).arrives(other("next").cpu("2"))
        .arrives(SCHEDULER_PLUGINS.worker("ray", "3"), SCHEDULER_PLUGINS.worker("ray", "4")).after(LONG)
        .when("one is taken back, and room comes free", stage -> stage.delete("ray-gpu-4").delete("next")).after(LONG)
        .then(ScaledGangsScenarioTest::isNotBroken).then(bound("ray", 3)).run();
  }

  @Test
  void aDeletedWorkerKeepsItsRoomForAReplacementThatFollowsIt() {
    running(SCHEDULER_PLUGINS).arrives(other("next")).when("a deletion", stage -> stage.delete("ray-gpu-2")).after(Duration.ofSeconds(11))
        .arrives(SCHEDULER_PLUGINS.worker("ray", "3")).after(SETTLE).then(bound("ray", 4)).then(bound("next", 0)).run();
  }

  @Test
  void aDeletedWorkerWhoseReplacementWaitsBreaksTheGang() {
    running(SCHEDULER_PLUGINS).when("a deletion", stage -> stage.delete("ray-gpu-2")).after(Duration.ofSeconds(11))
        .arrives(SCHEDULER_PLUGINS.worker("ray", "3").cpu("2")).after(LONG).then(evicted("ray-head", "ray-gpu-0", "ray-gpu-1")).run();
  }

  @Test
  void aShortGracePeriodWaitsForTheEndOfAScaleDown() {
    running(SCHEDULER_PLUGINS, pod -> pod.annotation("kai.scheduler/staleness-grace-period", "1s"))
        .when("a deletion", stage -> stage.delete("ray-gpu-2")).after(LONG).then(evicted()).run();
  }

  @Test
  void aDrainedWorkerBreaksTheGang() {
    running(SCHEDULER_PLUGINS).when("a drain", stage -> stage.changePod("ray-gpu-2",
        pod -> pod.editStatus().addNewCondition().withType("DisruptionTarget").withStatus("True").endCondition().endStatus())
        .delete("ray-gpu-2")).after(LONG).then(evicted("ray-head", "ray-gpu-0", "ray-gpu-1")).run();
  }

  @ParameterizedTest
  @CsvSource({"apps/v1, ReplicaSet, 3", "batch/v1, Job, 0", "kubeflow.org/v1, PyTorchJob, 0"})
  void aDeletionWithoutReplacementBreaksTheGangUnlessItsOwnerScales(String version, String kind, int staying) {
    running(SCHEDULER_PLUGINS, pod -> pod.ownerReference(version, kind, "ray")).when("a deletion", stage -> stage.delete("ray-gpu-2"))
        .after(LONG).then(bound("ray", staying)).run();
  }

  @Test
  void aPartlyBoundGangIsEvicted() {
    RayFormat.cluster(1).with(SCHEDULER_PLUGINS.group(2, 1))
        .running(SCHEDULER_PLUGINS.head("ray").on("n0"), SCHEDULER_PLUGINS.worker("ray", "0").on("n0"))
        .arrives(SCHEDULER_PLUGINS.worker("ray", "1")).after(LONG).then(evicted("ray-head", "ray-gpu-0")).run();
  }
}
