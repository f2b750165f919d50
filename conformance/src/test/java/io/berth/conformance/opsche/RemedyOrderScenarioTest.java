package io.berth.conformance.opsche;

import static io.berth.conformance.GpuCluster.GPU;
import static io.berth.conformance.GpuCluster.PAST_MINIMUM_RUN_TIME;
import static io.berth.conformance.GpuCluster.QUEUE;
import static io.berth.conformance.GpuCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.scenario.internal.gangs.Gangs.evicted;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.replicaSet;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.GpuCluster;
import io.berth.framework.FeatureGates;
import io.berth.opsche.Opsche;
import io.berth.opsche.config.Mode;
import io.berth.opsche.config.OpscheArgs;
import io.berth.opsche.enforce.PlanState;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.controllers.ReplicaSetController;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With queues, a plan comes after reclaim and preemption, and is tried again when a protection ends. */
@Tag("queues")
class RemedyOrderScenarioTest {
  private static Scenario cluster(Mode mode, NodeFixture... nodes) {
    return cluster(PaperSettings.args().mode(mode).build(), nodes);
  }

  private static Scenario cluster(OpscheArgs args, NodeFixture... nodes) {
    return GpuCluster.withNodes(nodes).gate(FeatureGates.DRA_PREEMPTION, true)
        .using(Opsche.NAME, Opsche.factory(args))
        .when("the controller starts", stage -> ReplicaSetController.on(stage.world().time(), stage.cluster()).start());
  }

  private static NodeFixture gpuNode(String name, int gpus) {
    return node(name).cpu("64").resource(GPU, "" + gpus);
  }

  private static PodFixture in(String queue, String name, int gpus) {
    return pod(name).label(QUEUE, queue).cpu("1").request(GPU, "" + gpus).terminationGracePeriodSeconds(30);
  }

  /** Creates a ReplicaSet, since plans move only pods that are replaced. */
  private static Consumer<Stage> replicas(int count, PodFixture template) {
    String name = template.obj().getMetadata().getName();
    Pod pod = template.label("app", name).obj();
    return stage -> stage.create(replicaSet(name, count, "app", name).edit().editSpec().withNewTemplate()
        .withNewMetadata().withLabels(pod.getMetadata().getLabels()).withAnnotations(pod.getMetadata().getAnnotations()).endMetadata()
        .withSpec(pod.getSpec()).endTemplate().endSpec().build());
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void podsWithinTheirQuotaReclaimBeforeAPlanEvictsFromTheirQueue(Mode mode) {
    cluster(mode, gpuNode("n", 8)).with(queue("a", 6), queue("b", 2))
        .when("a uses half its quota", replicas(3, in("a", "own", 1)))
        .when("b takes the rest", replicas(5, in("b", "borrower", 1))).after(PAST_MINIMUM_RUN_TIME)
        .when("a asks for the other half", replicas(3, in("a", "urgent", 1).priority(90))).after(ofMinutes(17))
        .then(bound("urgent", 3))
        .then(stage -> assertThat(stage.world().removed()).allMatch(name -> name.startsWith("borrower")))
        .run();
  }

  @ParameterizedTest
  @EnumSource
  void aPreemptionComesBeforeAPlanThatWouldCloseTheNode(Mode mode) {
    cluster(mode, gpuNode("n", 1)).with(queue("a", -1))
        .when("a pod that is slow to end takes the GPU", replicas(1, in("a", "slow", 1).terminationGracePeriodSeconds(600)))
        .after(PAST_MINIMUM_RUN_TIME)
        .arrives(in("a", "preemptor", 1).priority(50)).after(ofSeconds(20))
        .arrives(pod("small").label(QUEUE, "a").cpu("1").priority(90)).after(ofSeconds(15))
        .then(stage -> assertThat(stage.pod("preemptor")).isNominatedTo("n"))
        .then(stage -> assertThat(stage.pod("small")).isOn("n"))
        .run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aPlanBeginsWhenThePodsToMoveReachTheirMinimumRunTime(Mode mode) {
    cluster(mode, gpuNode("n1", 4), gpuNode("n2", 4)).with(queue("a", -1), queue("b", -1))
        .running(in("a", "filler", 3).on("n1"))
        .when("a small pod starts on each node", replicas(2, in("a", "small", 1))).after(ofSeconds(10))
        .when("the filler ends", stage -> stage.delete("filler")).after(ofSeconds(10))
        .when("a pod needs a whole node", replicas(1, in("b", "large", 4))).after(ofSeconds(95))
        .then(bound("large", 0)).then(evicted())
        .after(ofSeconds(95))
        .then(bound("large", 1))
        .run();
  }

  @ParameterizedTest
  @EnumSource
  void noPodIsMovedWhileEnoughRoomIsComingFree(Mode mode) {
    cluster(mode, gpuNode("n1", 4), gpuNode("n2", 4), gpuNode("n3", 4)).with(queue("a", -1), queue("b", 0).withWeight("gpu", 0))
        .running(in("a", "filler", 3).on("n1"), in("a", "slow", 4).terminationGracePeriodSeconds(120).on("n3"))
        .when("a small pod starts on two nodes", replicas(2, in("a", "small", 1))).after(PAST_MINIMUM_RUN_TIME)
        .when("the filler ends", stage -> stage.delete("filler")).after(ofMinutes(1))
        .when("the slow pod begins to end", stage -> stage.delete("slow"))
        .arrives(in("b", "large", 4)).after(ofMinutes(3))
        .then(stage -> assertThat(stage.pod("large")).isOn("n3"))
        .then(stage -> assertThat(stage.world().removed()).noneMatch(name -> name.startsWith("small")))
        .run();
  }

  @ParameterizedTest
  @EnumSource
  void aPlanFollowsIfTheRoomThatWasComingFreeStaysTaken(Mode mode) {
    Pod stuck = in("a", "stuck", 4).on("n3").obj().edit().editMetadata().addToFinalizers("example.com/never").endMetadata().build();
    cluster(mode, gpuNode("n1", 4), gpuNode("n2", 4), gpuNode("n3", 4)).with(queue("a", -1), queue("b", 0).withWeight("gpu", 0), stuck)
        .running(in("a", "filler", 3).on("n1"))
        .when("a small pod starts on two nodes", replicas(2, in("a", "small", 1))).after(PAST_MINIMUM_RUN_TIME)
        .when("the filler ends", stage -> stage.delete("filler")).after(ofMinutes(1))
        .when("the stuck pod begins to end", stage -> stage.delete("stuck"))
        .arrives(in("b", "large", 4)).after(ofMinutes(4))
        .then(bound("large", 1))
        .run();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aPlanServesAGangWithinItsQuotaBeforeABorrowerOfHigherPriority(Mode mode) {
    cluster(PaperSettings.args().mode(mode).minPendingTime(ofMinutes(1)).build(), gpuNode("n1", 4), gpuNode("n2", 4), gpuNode("n3", 4))
        .with(queue("a", 4), queue("team", 8), queue("guests", 0), KaiPodGroup.of("default", "gang", "team").withMinMember(2))
        .running(in("a", "filler-1", 3).on("n1"), in("a", "filler-2", 3).on("n2"), in("a", "filler-3", 3).on("n3"))
        .when("a small pod starts on each node", replicas(3, in("a", "small", 1))).after(PAST_MINIMUM_RUN_TIME)
        .when("the fillers end", stage -> stage.delete("filler-1").delete("filler-2").delete("filler-3")).after(ofMinutes(1))
        .when("the gang arrives", replicas(2, in("team", "owner", 4).annotation("pod-group-name", "gang")))
        .arrives(in("guests", "borrower", 4).priority(75)).after(ofMinutes(2))
        .then(bound("owner", 2)).then(bound("borrower", 0))
        .run();
  }

  @Test
  void aPlanCountsATeamsSecondJobAsABorrowerIfItsQuotaCoversOnlyOne() {
    cluster(PaperSettings.args().mode(Mode.PERIODIC).minPendingTime(ofMinutes(1)).build(), gpuNode("n1", 4), gpuNode("n2", 4),
        gpuNode("n3", 4))
        .with(queue("a", 4), queue("team", 4), queue("eager", 4))
        .running(in("a", "filler-1", 3).on("n1"), in("a", "filler-2", 3).on("n2"), in("a", "filler-3", 3).on("n3"))
        .when("a small pod starts on each node", replicas(3, in("a", "small", 1))).after(PAST_MINIMUM_RUN_TIME)
        .when("the fillers end", stage -> stage.delete("filler-1").delete("filler-2").delete("filler-3")).after(ofMinutes(1))
        .when("two urgent jobs arrive", replicas(2, in("eager", "urgent", 4).priority(75)))
        .when("another team's job arrives", replicas(1, in("team", "owner", 4))).after(ofMinutes(3))
        .then(bound("owner", 1)).then(bound("urgent", 1))
        .run();
  }

  @Tag("slow")
  @Test
  void aSubmittedPlanGivesUpAloneWhileReclaimsUseUpTheRate() {
    List<PlanState> ends = new ArrayList<>();
    Scenario scenario = cluster(PaperSettings.args().limits(OpscheArgs.read(Map.of("maxEvictionsPerMinute", 1)).limits()).build(),
        gpuNode("n1", 8), gpuNode("n2", 0)).inThisOrderOnly()
        .with(queue("a", 8), queue("b", 0)).running(in("a", "web", 0).on("n1"))
        .when("b takes all GPUs", replicas(8, in("b", "borrower", 1))).after(PAST_MINIMUM_RUN_TIME)
        .arrives(in("a", "first", 1)).after(ofSeconds(20))
        .when("a move and an empty plan are submitted", stage -> List.of("n2", "n1")
            .forEach(node -> stage.plugin(Opsche.class).submit(Map.of("default/web", node)).thenAccept(end -> ends.add(end.state()))));
    for (int i = 0; i < 5; i++) {
      scenario = scenario.then(stage -> assertThat(ends).isEmpty()).arrives(in("a", "owner-" + i, 1)).after(ofSeconds(40));
    }
    scenario.then(stage -> assertThat(ends).containsExactly(PlanState.CANCELLED, PlanState.NO_PLAN)).run();
  }

  /** If room were held for the urgent pod, the planned one could start only after both the victim and the slow pod. */
  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void aJobThatCountsOnATerminatingPodOfASharedNodeDoesNotDelayThePlan(String queueOfJob) {
    cluster(PaperSettings.args().shareNodes(true).build(), gpuNode("n1", 8), gpuNode("n2", 2)).with(queue("a", -1), queue("b", -1))
        .running(in("a", "slow", 4).terminationGracePeriodSeconds(600).on("n1"), in("a", "filler", 2).on("n2"))
        .when("a small pod starts on the first node", replicas(1, in("a", "small", 2))).after(PAST_MINIMUM_RUN_TIME)
        .when("the filler ends", stage -> stage.delete("filler")).after(ofMinutes(1))
        .arrives(in("b", "planned", 4)).after(ofSeconds(10))
        .then(stage -> assertThat(stage.pod("planned")).isNominatedTo("n1"))
        .when("the slow pod begins to end", stage -> stage.delete("slow"))
        .arrives(in(queueOfJob, "urgent", 4).priority(90)).after(ofSeconds(30))
        .then(bound("planned", 1))
        .after(ofMinutes(10)).then(bound("urgent", 1))
        .run();
  }
}
