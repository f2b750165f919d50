package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.declared;
import static io.berth.queues.scenarios.gangs.GangFormats.kaiGroup;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.events;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.scenario.internal.gangs.Gangs.group;
import static io.berth.scenario.internal.gangs.Gangs.nodes;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.plugins.queuesort.PrioritySort;
import io.berth.queues.internal.formats.SpecObject;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The objects of each operator, in the order in which it creates them. */
class OperatorOrderScenarioTest {
  private static final String VOLCANO_GROUP = "scheduling.k8s.io/group-name";
  private static final Duration MOMENT = Duration.ofSeconds(2);

  enum Format {
    VOLCANO,
    SCHEDULER_PLUGINS;

    SpecObject group(String name, Map<String, Object> spec) {
      return declared(this == VOLCANO ? new SpecObject.VolcanoPodGroup() : new SpecObject.SchedulerPluginsPodGroup(), name, spec);
    }

    PodFixture member(String group, String role) {
      PodFixture pod = pod(group + "-" + role).cpu("1");
      return this == VOLCANO ? pod.annotation(VOLCANO_GROUP, group) : pod.label("scheduling.x-k8s.io/pod-group", group);
    }
  }

  private static Scenario withBothFormats(Scenario scenario, Map<String, ?> volcanoArgs) {
    return scenario.inThisOrderOnly().using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory(volcanoArgs))
        .using(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory());
  }

  private static Scenario onCpus(int... cpus) {
    return withBothFormats(Scenario.withNodes(nodes(cpus)).strict(), Map.of());
  }

  private static Consumer<Stage> finish(String... pods) {
    return stage -> Stream.of(pods).forEach(name -> stage.changePod(name, pod -> pod.editStatus().withPhase("Succeeded").endStatus()));
  }

  /** The training operators and KubeRay create the group, with the sum of the requests, and then one pod after the other. */
  @ParameterizedTest
  @EnumSource
  void jobsWhosePodsArriveInterleavedRunOneAfterTheOther(Format format) {
    Map<String, Object> spec = Map.of("minMember", 3, "minResources", Map.of("cpu", "3"));
    Scenario scenario = onCpus(2, 2).with(format.group("a", spec), format.group("b", spec));
    List.of("head", "0", "1").forEach(role -> scenario.arrives(format.member("a", role), format.member("b", role)).after(MOMENT));
    scenario.then(bound("a", 3)).then(bound("b", 0))
        .then(stage -> assertThat(events(stage, "b", "GangWaiting")).anyMatch(note -> note.contains("needs 3 pods, but only 1 fits")))
        .when("the first job ends", finish("a-head", "a-0", "a-1")).after(SETTLE).then(bound("b", 3)).run();
  }

  @Test
  void aLeaderThatPrecedesItsGroupWaitsForItsWorkers() {
    Format format = Format.VOLCANO;
    onCpus(3).arrives(format.member("g", "leader")).after(MOMENT)
        .when("LeaderWorkerSet creates the group", stage -> stage.create(format.group("g", Map.of("minMember", 3)))).after(MOMENT)
        .then(bound("g", 0)).arrives(format.member("g", "1"), format.member("g", "2")).then(bound("g", 3)).run();
  }

  private static Consumer<Stage> phase(String expected) {
    return stage -> assertThat(requireNonNull(stage.cluster().get(SpecObject.VolcanoPodGroup.KIND, "default", "g")).getStatus())
        .containsEntry("phase", expected);
  }

  @Test
  void aVolcanoJobGetsThePhaseThatItsControllerWaitsFor() {
    Format format = Format.VOLCANO;
    withBothFormats(Scenario.withNodes(nodes(2)).strict(), Map.of("writePhase", true))
        .when("the group is created", stage -> stage.create(format.group("g", Map.of("minMember", 2)))).after(MOMENT).then(phase("Inqueue"))
        .arrives(format.member("g", "0"), format.member("g", "1")).after(MOMENT).then(bound("g", 2)).then(phase("Running"))
        .after(SETTLE).then(stage -> assertThat(events(stage, "g", "PhaseNotWritten")).isEmpty()).run();
  }

  @Test
  void withoutTheArgumentAGroupWithoutPodsGetsOneWarning() {
    onCpus(2).with(Format.VOLCANO.group("g", Map.of("minMember", 2))).after(Duration.ofMinutes(5))
        .then(stage -> assertThat(events(stage, "g", "PhaseNotWritten")).singleElement().asString().contains("writePhase")).run();
  }

  private static Scenario withPyTorchPods(boolean waitForPodGrouper) {
    return Scenario.withNodes(nodes(2)).strict().inThisOrderOnly().using(QueueCapacity.NAME, QueueCapacity.factory())
        .using(KaiPodGroups.NAME, KaiPodGroups.factory(Map.of("waitForPodGrouper", waitForPodGrouper)))
        .with(KaiQueue.of("q", "").withQuota("cpu", -1))
        .arrives(IntStream.range(0, 3).mapToObj(i -> pod("g-" + i).cpu("1").ownerReference("kubeflow.org/v1", "PyTorchJob", "train"))
            .toArray(PodFixture[]::new))
        .after(SETTLE);
  }

  @Test
  void theOperatorsPodsWaitForThePodGrouper() {
    Scenario scenario = withPyTorchPods(true).then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("waiting for KAI's pod-grouper"))
        .then(stage -> assertThat(events(stage, "train", "GangWaiting")).hasSize(1))
        .when("the pod-grouper creates the group", stage -> stage.create(kaiGroup("g", 3)));
    for (String name : List.of("g-0", "g-1", "g-2")) {
      scenario
          .when("it marks a pod",
              stage -> stage.changePod(name, pod -> pod.editMetadata().addToAnnotations(KaiPodGroup.ANNOTATION, "g").endMetadata()))
          .after(MOMENT).then(bound("g", 0));
    }
    scenario.when("a node is added", stage -> stage.create(node("more").cpu("1"))).after(SETTLE).then(bound("g", 3))
        .arrives(pod("plain").ownerReference("apps/v1", "ReplicaSet", "web")).after(SETTLE).then(bound("plain", 1)).run();
  }

  @Test
  void withoutTheArgumentTheWorkloadGetsOneWarning() {
    withPyTorchPods(false).then(bound("g", 2))
        .then(stage -> assertThat(events(stage, "train", GroupWarnings.REASON)).singleElement().asString().contains("waitForPodGrouper"))
        .run();
  }

  /** Spark, and LeaderWorkerSet with LeaderReady: the first pod is the minimum, and the others are created when it runs. */
  private static SpecObject application(Format format, String name) {
    return format.group(name, Map.of("minMember", 1, "minResources", Map.of("cpu", "3", "count/pods", 3, "limits.cpu", "6")));
  }

  @ParameterizedTest
  @EnumSource
  void aDriverLeavesRoomForTheExecutorsOfAnEarlierOne(Format format) {
    onCpus(2, 2).with(application(format, "a"), application(format, "b"))
        .arrives(format.member("a", "driver"), format.member("b", "driver"))
        .then(bound("a", 1))
        .then(stage -> assertThat(stage.pod("b-driver"))
            .isPendingBecause("needs 3 cpu for its minResources, but the nodes have 1 free beside 2 kept"))
        .then(stage -> assertThat(requireNonNull(stage.cluster().pod("b-driver")).getStatus().getConditions())
            .anyMatch(condition -> "Unschedulable".equals(condition.getReason())))
        .arrives(format.member("a", "0"), format.member("a", "1")).after(SETTLE).then(bound("a", 3)).then(bound("b", 0))
        .when("its executors end", finish("a-0", "a-1")).after(SETTLE).then(bound("b", 1)).run();
  }

  @Test
  void roomIsKeptForALimitedTimeAndOnlyFromFirstPods() {
    Format format = Format.VOLCANO;
    onCpus(5).with(application(format, "a"), application(format, "b")).arrives(format.member("a", "driver"), format.member("b", "driver"))
        .arrives(pod("plain").cpu("1")).after(Duration.ofMinutes(4)).then(bound("plain", 1)).then(bound("b", 0))
        .after(Duration.ofSeconds(61)).then(bound("b", 1)).run();
  }

  @Test
  void aNewSchedulerKeepsTheSameRoom() {
    Format format = Format.VOLCANO;
    onCpus(4).with(application(format, "a"), application(format, "b")).arrives(format.member("a", "driver"))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).arrives(format.member("b", "driver"))
        .after(SETTLE)
        .then(bound("b", 0)).run();
  }

  @Test
  void roomWhoseTimeIsOverCostsNoJobItsTurnAtARestart() {
    Format format = Format.VOLCANO;
    onCpus(5).using(Backfill.NAME, Backfill.factory()).kubelets(options -> options.withRunTime(pod -> Optional.empty()))
        .with(application(format, "a"), application(format, "b")).running(pod("batch").cpu("2").restartPolicy("Never").on("n0"))
        .arrives(format.member("a", "driver")).after(Duration.ofMinutes(6)).arrives(format.member("b", "driver"))
        .after(Duration.ofMinutes(10))
        .when("the scheduler crashes", Stage::crashScheduler).arrives(pod("small").cpu("2").restartPolicy("Never"))
        .when("another starts", Stage::startScheduler).after(SETTLE)
        .then(stage -> assertThat(stage.pod("small")).isPendingBecause("held for", "default/b")).run();
  }

  private static PodFixture[] running(int count, UnaryOperator<PodFixture> change) {
    return IntStream.range(0, count).mapToObj(i -> change.apply(pod("other-" + i).cpu("1").on("n0"))).toArray(PodFixture[]::new);
  }

  @Test
  void aDriverPreemptsOnlyIfItsExecutorsCanToo() {
    Format format = Format.VOLCANO;
    onCpus(3).with(application(format, "a")).running(running(3, pod -> pod.priority(1))).arrives(format.member("a", "driver").priority(10))
        .after(Duration.ofMinutes(1)).then(bound("a", 1)).run();
    onCpus(3).with(application(format, "a")).running(running(2, pod -> pod.priority(20))).running(pod("low").cpu("1").on("n0"))
        .arrives(format.member("a", "driver").priority(10)).after(Duration.ofMinutes(1)).then(bound("a", 0)).then(evicted()).run();
  }

  private static Scenario inQueues(int cpus) {
    return withBothFormats(Scenario.withNodes(nodes(cpus)).strict().using(QueueCapacity.NAME, QueueCapacity.factory()), Map.of())
        .without(PrioritySort.NAME).using(FairShare.NAME, FairShareSettings.kai())
        .with(application(Format.VOLCANO, "a"), application(Format.VOLCANO, "b"));
  }

  private static PodFixture queued(String group, String role) {
    return Format.VOLCANO.member(group, role).label("kai.scheduler/queue", "q");
  }

  @Test
  void aDriverReclaimsWithinItsQuota() {
    inQueues(3).with(KaiQueue.of("q", "").withQuota("cpu", 3000), KaiQueue.of("borrower", "").withQuota("cpu", 0))
        .running(running(3, pod -> pod.label("kai.scheduler/queue", "borrower"))).arrives(queued("a", "driver"))
        .after(Duration.ofMinutes(1))
        .then(bound("a", 1)).arrives(queued("a", "0"), queued("a", "1")).after(Duration.ofMinutes(2)).then(bound("a", 3)).run();
  }

  @ParameterizedTest
  @CsvSource({"3, 2000, 0", "4, 2000, 0", "5, 2000, 1", "3, 0, 1"})
  void aDriverBeyondItsQuotaStartsOnlyIfItsShareWillCoverItsExecutors(int borrowed, int quotaOfBorrower, int drivers) {
    inQueues(borrowed + 1)
        .with(KaiQueue.of("q", "").withQuota("cpu", 2000).withWeight("cpu", 1),
            KaiQueue.of("borrower", "").withQuota("cpu", quotaOfBorrower).withWeight("cpu", 1))
        .running(running(borrowed, pod -> pod.label("kai.scheduler/queue", "borrower"))).arrives(queued("a", "driver"))
        .after(Duration.ofMinutes(1)).then(bound("a", drivers)).run();
  }

  @Test
  void aQueueHoldsADriverWhoseExecutorsWouldPassItsLimit() {
    inQueues(20).with(KaiQueue.of("q", "").withLimit("cpu", 5000)).arrives(queued("a", "driver"), queued("b", "driver")).after(SETTLE)
        .then(bound("a", 1)).then(stage -> assertThat(stage.pod("b-driver")).isHeldBecause("request of 3000m in minResources", "limit"))
        .when("the first ends", finish("a-driver")).after(SETTLE).then(bound("b", 1)).run();
  }

  private static Scenario twoDriversBeside(NodeFixture other) {
    Format format = Format.VOLCANO;
    return withBothFormats(Scenario.withNodes(node("n0").cpu("4").label("pool", "cpu"), other).strict(), Map.of())
        .with(application(format, "a"), application(format, "b"))
        .arrives(format.member("a", "driver").nodeSelector("pool", "cpu"), format.member("b", "driver").nodeSelector("pool", "cpu"));
  }

  @Test
  void onlyNodesThatAdmitTheFirstPodCount() {
    twoDriversBeside(node("n1").cpu("16").label("pool", "cpu")).then(bound("b", 1)).run();
    twoDriversBeside(node("n1").cpu("16")).then(bound("a", 1)).then(bound("b", 0)).run();
    twoDriversBeside(node("n1").cpu("16").label("pool", "cpu").taint("dedicated", "web", "NoSchedule")).then(bound("a", 1))
        .then(bound("b", 0)).run();
  }

  @Test
  void theNodesOfTheLaterPodsCountIfThoseOfTheFirstAreTooSmall() {
    Format format = Format.VOLCANO;
    Function<Map<String, String>, Scenario> needing = sum -> withBothFormats(Scenario.withNodes(node("n0").cpu("2"),
        node("gpu").cpu("16").resource("nvidia.com/gpu", "8").taint("nvidia.com/gpu", "present", "NoSchedule")).strict(), Map.of())
        .with(format.group("a", Map.of("minResources", sum))).arrives(format.member("a", "driver"));
    needing.apply(Map.of("cpu", "9", "nvidia.com/gpu", "8")).then(bound("a", 1)).run();
    needing.apply(Map.of("cpu", "9")).then(stage -> assertThat(stage.pod("a-driver")).isPendingBecause("have 2 free", "autoscaled")).run();
  }

  @Test
  void eachNodePoolHasItsOwnRoom() {
    Format format = Format.VOLCANO;
    KaiQueue other = KaiQueue.of("other", "");
    other.getMetadata().setLabels(Map.of("pool", "b"));
    Scenario pools = Scenario.withNodes(node("n0").cpu("4"), node("n1").cpu("4").label("pool", "b")).strict()
        .using(QueueCapacity.NAME, QueueCapacity.factory(Map.of("nodePoolLabel", "pool")));
    withBothFormats(pools, Map.of()).with(KaiQueue.of("q", ""), other)
        .with(application(format, "a"), application(format, "b"), application(format, "c"))
        .arrives(queued("a", "driver"), queued("b", "driver"), queued("c", "driver").label("kai.scheduler/queue", "other")).after(SETTLE)
        .then(bound("a", 1)).then(bound("b", 0)).then(bound("c", 1)).run();
  }

  @ParameterizedTest
  @EnumSource
  void onAnAutoscaledClusterOneGroupAtATimeStartsWithoutItsRoom(Format format) {
    Map<String, ?> args = Map.of("autoscaled", true);
    Scenario.withNodes(nodes(2)).strict().inThisOrderOnly().using(VolcanoPodGroups.NAME, VolcanoPodGroups.factory(args))
        .using(SchedulerPluginsPodGroups.NAME, SchedulerPluginsPodGroups.factory(args))
        .with(application(format, "a"), application(format, "b")).arrives(format.member("a", "driver"), format.member("b", "driver"))
        .then(bound("a", 1)).arrives(format.member("a", "0").cpu("2")).after(Duration.ofMinutes(20)).then(bound("b", 0))
        .when("the pool grows", stage -> stage.create(node("new").cpu("2"))).after(SETTLE).then(bound("a", 2)).then(bound("b", 1)).run();
  }

  @Test
  void aTurnHoldsTheSumOnSeveralNodesUntilTheLaterPodsArePlaced() {
    Format format = Format.VOLCANO;
    PodFixture[] jobs = IntStream.range(0, 4).mapToObj(i -> pod("job-" + i).cpu("1").restartPolicy("Never").on("n" + i / 2))
        .toArray(PodFixture[]::new);
    onCpus(2, 2).using(Backfill.NAME, Backfill.factory()).kubelets(options -> options.withRunTime(pod -> Optional.empty()))
        .with(application(format, "a")).running(jobs).arrives(format.member("a", "driver"))
        .after(Duration.ofMinutes(6)).arrives(pod("small-0").cpu("1"), pod("small-1").cpu("1"))
        .when("two jobs end", finish("job-0", "job-2")).after(SETTLE).then(bound("small", 0))
        .when("a third ends", finish("job-1")).after(SETTLE).then(bound("a", 1))
        .then(stage -> assertThat(stage.pod("small-0")).isPendingBecause("held for the later pods of pod default/a-driver"))
        .arrives(format.member("a", "0"), format.member("a", "1")).after(SETTLE).then(bound("a", 3))
        .when("the last ends", finish("job-3")).after(SETTLE).then(bound("small", 1)).run();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRoomOfLaterPodsHasNoPartOfTheFirstPodsGpu(boolean started) {
    Scenario scenario = withBothFormats(Scenario.withNodes(node("n0").cpu("3").resource("nvidia.com/gpu", "1")).strict()
        .using(QueueCapacity.NAME, QueueCapacity.factory()), Map.of()).using(Backfill.NAME, Backfill.factory())
        .with(KaiQueue.of("q", "").withLimit("gpu", 1), application(Format.VOLCANO, "a"))
        .running(pod("job").cpu("1").restartPolicy("Never").on("n0")).arrives(queued("a", "driver").annotation("gpu-fraction", "0.5"))
        .after(Duration.ofMinutes(6)).then(stage -> assertThat(stage.pod("a-driver")).isPendingBecause("room is held for this job"));
    if (started) {
      scenario.when("the job ends", finish("job")).after(SETTLE).then(bound("a", 1));
    }
    scenario.arrives(pod("half").label("kai.scheduler/queue", "q").annotation("gpu-fraction", "0.5")).after(SETTLE).then(bound("half", 1))
        .run();
  }

  @Test
  void invalidMinResourcesHoldTheGroupWithAReason() {
    onCpus(4).with(Format.VOLCANO.group("a", Map.of("minResources", Map.of("cpu", "many")))).arrives(Format.VOLCANO.member("a", "driver"))
        .then(stage -> assertThat(stage.pod("a-driver")).isHeldBecause("spec.minResources is invalid")).run();
  }
}
