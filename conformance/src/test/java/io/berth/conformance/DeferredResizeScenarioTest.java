package io.berth.conformance;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.berth.framework.FeatureGates;
import io.berth.objects.internal.ResizeEvaluation;
import io.berth.plugins.deferredpodscheduling.DeferredPodScheduling;
import io.berth.preemption.DefaultPreemption;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.RecordedEvent;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("resize")
final class DeferredResizeScenarioTest {
  private static final Duration A_WHILE = Duration.ofSeconds(60);
  private static final String NO_CPU = "0/1 nodes are available: 1 Insufficient cpu. preemption: ";

  private static PodFixture running(String name, int priority, String cpu) {
    return pod(name).priority(priority).cpu(cpu).on("n");
  }

  /** The node n is cordoned, which must not matter to a resize. The other node holds the cheapest victim, which cannot help. */
  private static Scenario nodeWith(String cpu, PodFixture... pods) {
    return Scenario.withNodes(node("n").cpu(cpu).pods(pods.length).unschedulable(true), node("other").cpu("8")).strict()
        .using(DefaultPreemption.withDefaults())
        .kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(20)))
        .running(pods).running(pod("elsewhere").priority(-5).cpu("8").on("other"))
        .after(A_WHILE);
  }

  private static Scenario fullNode() {
    return nodeWith("8", running("db", 100, "4"), running("batch", 0, "4"));
  }

  private static Consumer<Stage> resize(String name, String cpu) {
    return stage -> stage.changePod(name, pod -> pod.editSpec().editFirstContainer().editResources().addToRequests("cpu", new Quantity(cpu))
        .endResources().endContainer().endSpec());
  }

  private static Consumer<Stage> disablePreemption(String... owners) {
    return stage -> stage.changeNode("n",
        node -> node.editSpec().withNewPodPreemptionPolicy().withDisableResizePreemption(owners).endPodPreemptionPolicy().endSpec());
  }

  private static Consumer<Stage> hasCpu(String pod, String cpu) {
    return stage -> assertThat(stage.cluster().pod(pod).getStatus().getContainerStatuses().get(0).getAllocatedResources())
        .containsEntry("cpu", new Quantity(cpu));
  }

  private static Consumer<Stage> evicted(String... pods) {
    return stage -> assertThat(stage.pod("db")).isOn("n").isNotNominated().evictsExactly(pods);
  }

  private static List<String> events(Stage stage, String reason) {
    return stage.cluster().events().stream().filter(event -> event.reason().equals(reason)).map(RecordedEvent::note).toList();
  }

  private static Consumer<Stage> failedWith(String note) {
    return stage -> assertThat(events(stage, "FailedScheduling")).contains(note);
  }

  private static List<PodCondition> conditions(Stage stage, String pod, String type) {
    return stage.cluster().pod(pod).getStatus().getConditions().stream().filter(each -> each.getType().equals(type)).toList();
  }

  @Test
  void evictsALowerPriorityPodOnItsOwnNodeAndGrows() {
    fullNode().when("db grows", resize("db", "6")).after(A_WHILE)
        .then(evicted("batch")).then(hasCpu("db", "6"))
        .then(failedWith(NO_CPU + "found potential victims for pod resize on node n, preempting 1 victims"))
        .then(stage -> {
          assertThat(events(stage, "Scheduled")).isEmpty();
          assertThat(conditions(stage, "db", "PodScheduled")).noneMatch(condition -> condition.getStatus().equals("False"));
          assertThat(conditions(stage, "db", ResizeEvaluation.CONDITION)).as("removed by the kubelet").isEmpty();
        })
        .run();
  }

  @Test
  void aRestartedSchedulerWaitsForTheVictimInsteadOfEvictingAnother() {
    nodeWith("8", running("db", 100, "4"), running("batch", 0, "2"), running("web", 10, "2"))
        .when("db grows", resize("db", "6")).after(Duration.ofSeconds(5))
        .when("db changes, so that its next event starts a new series",
            stage -> stage.changePod("db", pod -> pod.editMetadata().addToLabels("a", "b").endMetadata()))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler()).after(A_WHILE)
        .then(failedWith(NO_CPU + "not eligible due to a terminating pod on the assigned node."))
        .then(evicted("batch")).then(hasCpu("db", "6"))
        .run();
  }

  @ParameterizedTest
  @CsvSource({"6, No preemption victims found for pod resize", "9, Preemption is not helpful for pod resize"})
  void aResizeWithoutVictimsStaysDeferredAndIsNoPendingPod(String cpu, String reason) {
    fullNode().when("batch grows", resize("batch", cpu)).after(A_WHILE)
        .then(failedWith(NO_CPU + "0/1 nodes are available: 1 " + reason + ".")).then(hasCpu("batch", "4"))
        .then(stage -> assertThat(requireNonNull(stage.world().scheduler()).queue().size()).isZero())
        .when("room elsewhere is freed", stage -> stage.delete("elsewhere")).after(A_WHILE)
        .then(stage -> assertThat(stage.cluster().events()).as("not retried").extracting(RecordedEvent::count).containsExactly(1))
        .when("batch is deleted", stage -> stage.delete("batch")).after(A_WHILE)
        .run();
  }

  @Test
  void aSmallerTargetIsEvaluatedAgain() {
    fullNode().when("db outgrows its node", resize("db", "9")).after(A_WHILE).then(evicted())
        .when("db asks for less", resize("db", "6")).after(A_WHILE)
        .then(evicted("batch")).then(hasCpu("db", "6"))
        .run();
  }

  @Test
  void aNodeCanDisableResizePreemptionAndEnableItAgain() {
    fullNode().when("the node refuses", disablePreemption("example.com/autoscaler")).after(A_WHILE)
        .when("db grows", resize("db", "6")).after(A_WHILE).then(evicted())
        .then(failedWith("0/1 nodes are available: 1 node had resize preemption disabled. "
            + "preemption: 0/1 nodes are available: 1 Preemption is not helpful for pod resize."))
        .when("the node allows it", disablePreemption()).after(A_WHILE)
        .then(evicted("batch")).then(hasCpu("db", "6"))
        .run();
  }

  @Test
  void nothingIsEvictedWithoutTheGateOrThePluginOrForAPodThatNeverPreempts() {
    for (Scenario scenario : List.of(
        fullNode().gate(FeatureGates.IN_PLACE_POD_VERTICAL_SCALING_SCHEDULER_PREEMPTION, false),
        fullNode().without(DeferredPodScheduling.NAME),
        nodeWith("8", running("db", 100, "4").preemptionPolicy("Never"), running("batch", 0, "4")))) {
      scenario.when("db grows", resize("db", "6")).after(A_WHILE).then(evicted()).then(hasCpu("db", "4")).run();
    }
  }

  @Test
  void ofTwoDeferredResizesWithRoomForOneTheFirstIsGranted() {
    nodeWith("10", running("db", 100, "4"), running("second", 100, "4"), running("batch", 0, "2"))
        .when("the scheduler is away", Stage::crashScheduler)
        .when("db grows", resize("db", "6")).after(A_WHILE)
        .when("second grows", resize("second", "6")).after(A_WHILE)
        .when("the scheduler is back", Stage::startScheduler).after(A_WHILE)
        .then(evicted("batch")).then(hasCpu("db", "6")).then(hasCpu("second", "4"))
        .then(stage -> assertThat(conditions(stage, "second", ResizeEvaluation.CONDITION)).isEmpty())
        .run();
  }

  /** The kubelet defers the resize and is cut off, so that the scheduler's condition stays visible. */
  private static Scenario roomFreedWhileTheKubeletIsAway(Scenario scenario) {
    return scenario.when("db grows", resize("db", "6")).after(Duration.ofSeconds(5))
        .when("the kubelet is cut off and the victim is gone", stage -> {
          stage.world().kubelets().disconnect("n");
          stage.faults().arm(WriteFault.failing().on(Verb.PATCH_STATUS).atMost(2));
          stage.cluster().remove(stage.cluster().pod("batch"));
        })
        .after(A_WHILE);
  }

  @Test
  void theConditionIsWrittenForEachGenerationDespiteFailedWrites() {
    Consumer<Stage> evaluated = stage -> assertThat(conditions(stage, "db", "SchedulerEvaluationCompleted"))
        .extracting(PodCondition::getStatus, PodCondition::getReason, PodCondition::getObservedGeneration)
        .containsExactly(tuple("True", "DeferredPodResize", stage.cluster().pod("db").getMetadata().getGeneration()));

    roomFreedWhileTheKubeletIsAway(fullNode()).then(evaluated)
        .when("db grows twice in a row", resize("db", "7").andThen(resize("db", "8"))).after(A_WHILE).then(evaluated)
        .run();
  }

  @Test
  void nodeAndQueueChargeTheTargetSoThatTheFreedRoomIsNotGivenAway() {
    Scenario scenario = Scenario.withNodes(node("n").cpu("8"))
        .using(DefaultPreemption.withDefaults())
        .kubelets(options -> options.withTerminationDelay(Duration.ofSeconds(20)))
        .with(KaiQueue.of("q", "").withLimit("cpu", 6000), KaiPodGroup.of("default", "job", "q"))
        .using(QueueCapacity.NAME, QueueCapacity.factory())
        .running(running("db", 50, "4").annotation(KaiPodGroup.ANNOTATION, "job"), running("batch", 0, "4")).after(A_WHILE);

    roomFreedWhileTheKubeletIsAway(scenario)
        .arrives(pod("outsider").cpu("3"), pod("member").cpu("1").annotation(KaiPodGroup.ANNOTATION, "job")).after(A_WHILE)
        .then(hasCpu("db", "4"))
        .then(stage -> {
          assertThat(conditions(stage, "db", ResizeEvaluation.CONDITION)).as("not gated by its full queue").hasSize(1);
          assertThat(stage.pod("outsider")).isPendingBecause("Insufficient cpu");
          assertThat(stage.pod("member")).isGatedBy(QueueCapacity.NAME);
        })
        .when("the kubelet is back", stage -> stage.world().kubelets().reconnect("n")).after(A_WHILE).then(hasCpu("db", "6"))
        .run();
  }
}
