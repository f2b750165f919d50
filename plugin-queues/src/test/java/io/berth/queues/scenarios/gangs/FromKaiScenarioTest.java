package io.berth.queues.scenarios.gangs;

import static io.berth.queues.scenarios.gangs.GangFormats.kaiGroup;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.services.internal.base.GroupWarnings;
import io.berth.simulator.RecordedEvent;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Berth beside the parts of KAI that stay, and with the objects that KAI leaves behind. */
class FromKaiScenarioTest {
  private static final String GPU = "nvidia.com/gpu";
  private static final String POOL = "kai.scheduler/node-pool";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static Scenario cluster(Map<String, Object> queueArgs) {
    KaiQueue pooled = KaiQueue.of("pooled", "");
    pooled.getMetadata().setLabels(Map.of(POOL, "t4"));
    return Scenario.withNodes(node("n1").capacity("cpu", "2", GPU, "2", "pods", "9"), node("t4").cpu("2").label(POOL, "t4"))
        .strict().inThisOrderOnly().with(KaiQueue.of("q", ""), pooled)
        .using(QueueCapacity.NAME, QueueCapacity.factory(queueArgs))
        .using(KaiPodGroups.NAME, KaiPodGroups.factory(Map.of("waitForPodGrouper", true)));
  }

  private static Scenario cluster() {
    return cluster(Map.of("nodePoolLabel", POOL, "defaultQueue", "q"));
  }

  private static List<String> warnings(Stage stage, String reason) {
    return stage.cluster().events().stream().filter(event -> event.reason().equals(reason)).map(RecordedEvent::note).toList();
  }

  private static PodFixture custom(String name) {
    return pod(name).cpu("1").ownerReference("example.com/v1", "Simulation", "wind");
  }

  @Test
  void thePodsOfACustomKindWaitForTheirGang() {
    Scenario scenario = cluster().arrives(custom("g-0"), custom("g-1"), custom("g-2")).after(Duration.ofSeconds(50))
        .then(stage -> assertThat(stage.pod("g-0")).isHeldBecause("for a minute at most"))
        .when("the pod-grouper creates the group", stage -> stage.create(kaiGroup("g", 3)));
    for (String name : List.of("g-0", "g-1", "g-2")) {
      scenario.when("it marks a pod",
          stage -> stage.changePod(name, pod -> pod.editMetadata().addToAnnotations(KaiPodGroup.ANNOTATION, "g").endMetadata()));
    }
    scenario.after(Duration.ofMinutes(2)).then(bound("g", 0)).then(stage -> assertThat(warnings(stage, GroupWarnings.REASON)).isEmpty())
        .run();
  }

  @Test
  void withoutAGroupTheyArePlacedAfterAMinuteWithOneWarning() {
    cluster().arrives(custom("g-0"), custom("g-1")).after(Duration.ofSeconds(58)).then(bound("g", 0))
        .after(Duration.ofSeconds(3)).then(bound("g", 2))
        .then(stage -> assertThat(warnings(stage, GroupWarnings.REASON)).singleElement().asString()
            .startsWith("Simulation default/wind: its pods got no PodGroup within a minute"))
        .run();
  }

  @Test
  void aRestartDoesNotProlongTheWait() {
    cluster().arrives(custom("g-0")).after(Duration.ofSeconds(40)).when("it restarts", stage -> stage.crashScheduler().startScheduler())
        .after(Duration.ofSeconds(22)).then(bound("g", 1)).run();
  }

  @Test
  void barePodsBuiltInKindsAndPodsThatOptOutDoNotWait() {
    cluster().arrives(pod("p-bare"), pod("p-job").ownerReference("batch/v1", "Job", "j"),
        custom("p-out").annotation("kai.scheduler/skip-podgrouper", "true"))
        .after(Duration.ofSeconds(5)).then(bound("p", 3)).run();
  }

  @ParameterizedTest
  @CsvSource({
    "kai.scheduler/task-priority,3,q,true", "kai.scheduler/background,true,q,true", "kai.scheduler/node-pool,t4,q,true",
    "kai.scheduler/node-pool,h100,pooled,true", "kai.scheduler/node-pool,t4,pooled,false", "kai.scheduler/node-pool,default,q,false",
    "kai.scheduler/preemptibility,preemptible,q,false"})
  void aLabelThatIsNotHonouredGetsAWarningOnAPodAndOnAGroup(String key, String value, String queue, boolean warns) {
    KaiPodGroup labelled = KaiPodGroup.of("default", "labelled", queue);
    labelled.getMetadata().setLabels(Map.of(key, value));

    cluster().with(labelled, KaiPodGroup.of("default", "plain", queue))
        .arrives(pod("bare").label("kai.scheduler/queue", queue).label(key, value),
            pod("a").annotation(KaiPodGroup.ANNOTATION, "labelled"), pod("b").annotation(KaiPodGroup.ANNOTATION, "plain").label(key, value))
        .after(SETTLE)
        .then(stage -> assertThat(warnings(stage, GroupWarnings.REASON)).hasSize(warns ? 3 : 0).allMatch(note -> note.contains(key)))
        .run();
  }

  private static PodFixture reservation(String group) {
    return pod("gpu-reservation-" + group).label("app", "kai-resource-reservation").label("runai-gpu-group", group).req(GPU, "1").on("n1");
  }

  @Test
  void aReservationPodIsNamedOnceItsLastFractionHasEnded() {
    cluster().running(reservation("a"), reservation("b"), pod("half").label("runai-gpu-group", "a").on("n1"),
        pod("halves").label("runai-gpu-group/a", "a").label("runai-gpu-group/b", "b").on("n1"))
        .arrives(pod("train").req(GPU, "1")).after(SETTLE)
        .then(stage -> assertThat(warnings(stage, "GpuReservationUnused")).isEmpty())
        .then(stage -> assertThat(stage.cluster().pod("train").getStatus().getConditions().get(0).getMessage())
            .contains("Fractions hold GPUs that no reclaim can free, for example on node n1", "pod default/gpu-reservation-a."))
        .when("the pod with two fractions ends", stage -> stage.delete("halves")).after(Duration.ofMinutes(1))
        .then(stage -> assertThat(warnings(stage, "GpuReservationUnused")).singleElement().asString()
            .contains("default/gpu-reservation-b keeps a GPU of node n1"))
        .then(stage -> assertThat(stage.cluster().pod("train").getStatus().getConditions().get(0).getMessage())
            .contains("KAI's reservation pod default/gpu-reservation-b keeps a GPU that no fraction uses; delete it."))
        .when("it is deleted", stage -> stage.delete("gpu-reservation-b")).after(Duration.ofMinutes(1)).then(bound("train", 1)).run();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kai-resource-reservation", "runai-reservation"})
  void aSharedGpuCountsOnceWithEitherLabelOfItsReservationPod(String app) {
    PodFixture half = pod("half").annotation("gpu-fraction", "0.5").label("runai-gpu-group", "a").on("n1");

    cluster().running(reservation("a").label("app", app), half).arrives(pod("train").req(GPU, "1")).after(SETTLE).then(bound("train", 1))
        .run();
  }

  private static KaiQueue queue(Stage stage) {
    return requireNonNull(stage.cluster().get(KaiQueue.KIND, "", "q"));
  }

  private static void overwriteStatus(Stage stage) {
    stage.cluster().updateStatus(KaiQueue.KIND,
        queue(stage).withStatus(new KaiQueue.Status(Map.of("cpu", new Quantity("77")), null, null, null, null)));
  }

  private static boolean showsOthersStatus(Stage stage) {
    return String.valueOf(queue(stage).getStatus()).contains("77");
  }

  @Test
  void aSecondWriterOfTheStatusGetsOneWarningAndItsWay() {
    Scenario scenario = cluster(Map.of("writeQueueStatus", true, "defaultQueue", "q")).arrives(pod("p").cpu("1")).after(SETTLE);
    for (int i = 0; i < 6; i++) {
      scenario.when("the other controller writes", FromKaiScenarioTest::overwriteStatus).after(SETTLE);
    }
    scenario.arrives(pod("more").cpu("1")).after(SETTLE)
        .then(stage -> assertThat(showsOthersStatus(stage)).isTrue())
        .then(stage -> assertThat(warnings(stage, "StatusHasOtherWriter")).singleElement().asString().contains("writeQueueStatus")).run();
  }

  @Test
  void aSchemaThatDropsTheSummaryCausesNoFurtherWrite() {
    cluster(Map.of("writeQueueStatus", true, "defaultQueue", "q")).arrives(pod("p").cpu("1")).after(SETTLE)
        .then(stage -> assertThat(queue(stage).summary()).containsEntry("cpuUsed", new Quantity("1000")))
        .when("the field is dropped", stage -> stage.cluster().updateStatus(KaiQueue.KIND,
            queue(stage).withStatus(requireNonNull(queue(stage).getStatus()), null, null)))
        .after(Duration.ofMinutes(2))
        .then(stage -> assertThat(queue(stage).summary()).isNull()).run();
  }

  @Test
  void aQueueThatIsReplacedAgainAndAgainHasNoSecondWriter() {
    Scenario scenario = cluster(Map.of("writeQueueStatus", true, "defaultQueue", "q")).arrives(pod("p").cpu("1")).after(SETTLE);
    for (int i = 0; i < 6; i++) {
      scenario.when("the queue is replaced", stage -> stage.cluster().updateStatus(KaiQueue.KIND, queue(stage).withStatus(null)))
          .after(SETTLE)
          .then(stage -> assertThat(queue(stage).getStatus()).isNotNull());
    }
    scenario.then(stage -> assertThat(warnings(stage, "StatusHasOtherWriter")).isEmpty()).run();
  }

  @Test
  void singleEditsOfTheStatusAreCorrectedAndOwnWritesAreNoSecondWriter() {
    Scenario scenario = cluster(Map.of("writeQueueStatus", true, "defaultQueue", "q")).after(SETTLE);
    for (int i = 0; i < 5; i++) {
      scenario.arrives(pod("p" + i).cpu("100m")).after(SECOND)
          .when("the spec is edited",
              stage -> stage.update(queue(stage).withWeight("cpu", queue(stage).getSpec().share("cpu").overQuotaWeight() + 1)))
          .after(SECOND);
    }
    for (int i = 0; i < 4; i++) {
      scenario.when("somebody restores the queue", FromKaiScenarioTest::overwriteStatus).after(Duration.ofMinutes(2))
          .then(stage -> assertThat(showsOthersStatus(stage)).isFalse());
    }
    scenario.then(stage -> assertThat(warnings(stage, "StatusHasOtherWriter")).isEmpty()).run();
  }
}
