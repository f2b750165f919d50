package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.RayFormat.cluster;
import static io.berth.queues.scenarios.gangs.RayFormat.other;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.testkit.Fixtures.pod;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicy;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A JobSet of a leader and two workers, with the PodGroup that KAI's pod-grouper gives it. The tests play the controllers. */
class JobSetsScenarioTest {
  private static final Duration LONG = Duration.ofMinutes(3);
  private static final String EXCLUSIVE = "alpha.jobset.sigs.k8s.io/exclusive-topology";

  private static KaiPodGroup group(int neededJobs) {
    return KaiPodGroup.of("default", "g", "q").withSpec(new KaiPodGroup.Spec("q", null, null, null, neededJobs,
        List.of(Map.of("name", "leader", "minMember", 1), Map.of("name", "workers", "minMember", 2)), null));
  }

  private static Job job(String name, int backoffLimit) {
    return new JobBuilder().withNewMetadata().withNamespace("default").withName(name).withUid(name).endMetadata()
        .withNewSpec().withBackoffLimit(backoffLimit).endSpec().build();
  }

  /** Returns a pod such as {@code workers0-1}, of the Job {@code workers0} in the first attempt. */
  private static PodFixture ungrouped(String role, int attempt, int index) {
    return pod(role + attempt + "-" + index).cpu("1").restartPolicy("Never").ownerReference("batch/v1", "Job", role + attempt)
        .label("jobset.sigs.k8s.io/jobset-name", "train").label("jobset.sigs.k8s.io/restart-attempt", "" + attempt);
  }

  private static PodFixture member(String role, int attempt, int index) {
    return ungrouped(role, attempt, index).annotation(KaiPodGroup.ANNOTATION, "g").label("kai.scheduler/subgroup-name", role);
  }

  private static Scenario inOrder(int backoffLimit) {
    return cluster(1, 1, 1).withStoredState().with(group(1), job("leader0", backoffLimit), job("workers0", backoffLimit))
        .arrives(member("leader", 0, 0)).after(SETTLE).arrives(member("workers", 0, 0), member("workers", 0, 1)).after(SETTLE)
        .then(bound("workers", 2));
  }

  private static Consumer<Stage> ends(String phase, String... names) {
    return stage -> Stream.of(names).forEach(name -> stage.changePod(name, pod -> pod.editStatus().withPhase(phase).endStatus()));
  }

  private static Consumer<Stage> deleteJob(String name, String... pods) {
    return stage -> {
      stage.cluster().delete(ObjectRef.of(ResourceKind.of(Job.class), job(name, 0)));
      Stream.of(pods).forEach(stage::delete);
    };
  }

  private static Scenario restarting(Scenario running, String crashed) {
    return running.arrives(other("next")).when("a crash", ends("Failed", crashed)).after(SETTLE)
        .when("the Jobs are deleted", deleteJob("leader0", "leader0-0").andThen(deleteJob("workers0", "workers0-0", "workers0-1")))
        .after(SETTLE);
  }

  private static void restartsInOrder(Scenario restarting) {
    restarting.arrives(member("leader", 1, 0)).after(SETTLE).arrives(member("workers", 1, 0), member("workers", 1, 1)).after(SETTLE)
        .then(bound("workers1", 2)).then(bound("next", 0)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"leader0-0", "workers0-0"})
  void anOrderedJobSetKeepsItsRoomThroughARestart(String crashed) {
    restartsInOrder(restarting(inOrder(0), crashed));
  }

  @Test
  void aNewSchedulerKeepsThatRoomToo() {
    restartsInOrder(restarting(inOrder(0), "workers0-0").when("a restart", stage -> stage.crashScheduler().startScheduler()).after(SETTLE));
  }

  @Test
  void aNewSchedulerKeepsTheRoomOfPodsThatWereDeletedWhileNoneRan() {
    restartsInOrder(inOrder(0).kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofSeconds(25))).arrives(other("next"))
        .when("a crash", ends("Failed", "workers0-0")).after(SETTLE).when("the scheduler is killed", Stage::crashScheduler)
        .when("the Jobs are deleted", deleteJob("leader0", "leader0-0").andThen(deleteJob("workers0", "workers0-0", "workers0-1")))
        .when("it starts again", Stage::startScheduler).after(Duration.ofSeconds(40)));
  }

  @Test
  void aNewLeaderBesideTheOldWorkersDoesNotEndTheHold() {
    inOrder(0).arrives(other("next")).when("a crash", ends("Failed", "leader0-0")).arrives(member("leader", 1, 0)).after(SETTLE)
        .when("the old workers are deleted", deleteJob("workers0", "workers0-0", "workers0-1")).after(SETTLE).then(bound("next", 0)).run();
  }

  @Test
  void aJobSetThatDoesNotComeBackLosesItsRoom() {
    restarting(inOrder(0), "workers0-0").after(LONG).then(bound("next", 1)).run();
  }

  @Test
  void aSucceededInitializerFreesItsRoomAndDoesNotEndTheHoldOfTheWorkers() {
    inOrder(0).arrives(other("first")).when("the leader succeeds", ends("Succeeded", "leader0-0")).after(SETTLE).then(bound("first", 1))
        .arrives(other("next")).when("a crash", ends("Failed", "workers0-0"))
        .when("the Job is deleted", deleteJob("workers0", "workers0-0", "workers0-1")).after(SETTLE).then(bound("next", 0)).run();
  }

  @Test
  void aSuspendedJobSetKeepsNothing() {
    inOrder(0).arrives(other("next"))
        .when("the Jobs are deleted", deleteJob("leader0", "leader0-0").andThen(deleteJob("workers0", "workers0-0", "workers0-1")))
        .after(SETTLE).then(bound("next", 1)).run();
  }

  @Test
  void aJobSetKeepsItsLimitAfterTheJobWithTheQueueLabelIsGone() {
    Job labelled = job("workers0", 0).edit().editMetadata().addToLabels("kai.scheduler/queue", "limited").endMetadata().build();
    PodFixture[] workers = Stream.of(0, 1).map(index -> ungrouped("workers", 0, index).label("scheduling.x-k8s.io/pod-group", "g"))
        .toArray(PodFixture[]::new);
    cluster(4).withStoredState()
        .with(RayFormat.SCHEDULER_PLUGINS.group(1, 1), labelled, KaiQueue.of("limited", "").withQuota("cpu", -1).withLimit("cpu", 2000))
        .arrives(workers).after(SETTLE).arrives(other("next").label("kai.scheduler/queue", "limited"))
        .when("a crash", ends("Failed", "workers0-0")).after(SETTLE)
        .when("the Job is deleted", deleteJob("workers0", "workers0-0", "workers0-1")).after(SETTLE)
        .when("a restart", stage -> stage.crashScheduler().startScheduler()).after(SETTLE).then(bound("next", 0))
        .after(LONG).then(bound("next", 1)).run();
  }

  @Test
  void aJobSetIsEvictedWholeUnlessItsJobsReplaceLostPods() {
    inOrder(0).arrives(other("urgent").priority(10)).after(LONG).then(evicted("leader0-0", "workers0-0", "workers0-1")).run();
    inOrder(6).arrives(other("urgent").priority(10)).after(LONG).then(evicted("leader0-0")).run();
  }

  @ParameterizedTest
  @CsvSource({"In, leader0-0", "NotIn, leader0-0 workers0-0 workers0-1"})
  void aJobSetLosesOnlyItsSparePodsIfNoRuleFailsItsJobsForAnEviction(String operator, String victims) {
    PodFailurePolicy policy = new PodFailurePolicyBuilder()
        .addNewRule().withAction("FailJob").withNewOnExitCodes().withOperator(operator).withValues(42).endOnExitCodes().endRule()
        .addNewRule().withAction("Ignore").addNewOnPodCondition().withType("DisruptionTarget").endOnPodCondition().endRule().build();
    inOrder(0).when("the Jobs ignore disruptions", stage -> Stream.of("leader0", "workers0")
        .forEach(name -> stage.update(job(name, 0).edit().editSpec().withPodFailurePolicy(policy).endSpec().build())))
        .arrives(other("urgent").priority(10)).after(LONG).then(evicted(victims.split(" ", -1))).run();
  }

  @Test
  void aGangThatWaitsForItsLaterJobsIsToldOfTheOrder() {
    cluster(3).with(group(2)).arrives(member("leader", 0, 0)).after(SETTLE)
        .then(stage -> assertThat(stage.pod("leader0-0")).isHeldBecause("with dependsOn or InOrder, a JobSet creates its later Jobs"))
        .run();
  }

  @Test
  void aGangThatWaitsForTheFollowersOfAnExclusiveJobIsToldSo() {
    cluster(3).with(group(1)).arrives(member("workers", 0, 0).annotation(EXCLUSIVE, "rack")).after(SETTLE)
        .then(stage -> assertThat(stage.pod("workers0-0")).isHeldBecause("with " + EXCLUSIVE + ", a Job gets its other pods only")).run();
  }
}
