package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.many;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.ResourceKind;
import io.berth.queues.scenarios.FairShareSettings;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the conditions and events of waiting pods are written, and what the owner of a victim is told. */
@Tag("waiting")
class PublishedReasonsScenarioTest {
  private final List<String> versions = new ArrayList<>();

  /** The pod {@code me} needs four GPUs, and its own queue uses all eight. */
  private static Scenario full() {
    return full(cluster(8));
  }

  private static Scenario full(Scenario cluster) {
    return cluster.with(queue("a", "", 8)).running(many("a", 8, "n0")).arrives(in("a", "me", 4)).after(SETTLE);
  }

  private static Scenario unfolded(Scenario cluster) {
    return cluster.profile(profile -> profile.replace(QueueCapacity.NAME, QueueCapacity.factory(Map.of("foldReports", false))));
  }

  private static Pod me(Stage stage) {
    return requireNonNull(stage.cluster().get(ResourceKind.PODS, "default", "me"));
  }

  private static String message(Stage stage) {
    return me(stage).getStatus().getConditions().get(0).getMessage();
  }

  private void noteVersion(Stage stage) {
    versions.add(me(stage).getMetadata().getResourceVersion());
  }

  private static List<String> events(Stage stage, String name, String reason) {
    return stage.cluster().events().stream().filter(event -> event.regarding().equals("default/" + name) && event.reason().equals(reason))
        .flatMap(event -> Collections.nCopies(event.count(), event.note()).stream()).toList();
  }

  private static int attempts(Stage stage) {
    return requireNonNull(stage.world().scheduler()).queue().pod("default/me").orElseThrow().attempts();
  }

  private static Consumer<Stage> says(String start) {
    return stage -> assertThat(message(stage)).contains(start);
  }

  @Test
  void aPodThatStillFitsNoNodeIsToldTheNewCauseWithoutACycle() {
    List<Integer> cycles = new ArrayList<>();
    cluster(8, 2).with(queue("a", "", 8))
        .when("the large node is cordoned", stage -> stage.changeNode("n0", node -> node.editOrNewSpec().withUnschedulable(true).endSpec()))
        .arrives(in("a", "me", 4)).after(SETTLE).then(says("n0, which is cordoned")).then(stage -> cycles.add(attempts(stage)))
        .when("it is deleted", stage -> stage.removeNode("n0")).after(SETTLE)
        .then(stage -> assertThat(message(stage)).doesNotContain("cordoned").contains("largest"))
        .then(stage -> assertThat(cycles).containsExactly(attempts(stage))).run();
  }

  @Test
  void aQuietWaitWritesOnlyAnEventEachHalfHour() {
    full().then(this::noteVersion).after(Duration.ofMinutes(110)).then(this::noteVersion)
        .then(stage -> assertThat(events(stage, "me", "FailedScheduling")).filteredOn(message(stage)::equals).hasSize(4)).run();

    assertThat(versions.get(1)).isEqualTo(versions.get(0));
  }

  @Test
  void withoutFoldingEachMessageHasItsEvent() {
    full(unfolded(cluster(8))).then(stage -> assertThat(events(stage, "me", "FailedScheduling")).hasSize(2).endsWith(message(stage)))
        .when("a pod ends", stage -> stage.delete("a0")).after(Duration.ofMinutes(20)).then(says("Queue a uses 7 GPUs"))
        .then(stage -> assertThat(events(stage, "me", "FailedScheduling")).hasSize(3).endsWith(message(stage))).run();
  }

  @Test
  void aFoldedFirstMessageWaitsForTheAnswerOfTheReclaim() {
    full(cluster(8)).then(says("Queue a uses 8 GPUs"))
        .then(stage -> assertThat(events(stage, "me", "FailedScheduling")).containsExactly(message(stage))).run();
  }

  @Test
  void otherFiguresMakeNoFoldedEventUntilItIsRenewed() {
    full(cluster(8)).when("a pod ends", stage -> stage.delete("a0")).after(Duration.ofMinutes(20))
        .then(says("Queue a uses 7 GPUs"))
        .then(stage -> assertThat(events(stage, "me", "FailedScheduling")).singleElement().asString().contains("Queue a uses 8 GPUs"))
        .after(Duration.ofMinutes(16))
        .then(stage -> assertThat(events(stage, "me", "FailedScheduling")).hasSize(2).endsWith(message(stage))).run();
  }

  @Test
  void otherFiguresOfALimitMakeNoFoldedEventEither() {
    cluster(8).with(queue("a", "", 1).withLimit("gpu", 2)).arrives(in("a", "me", 4)).after(SETTLE).then(this::noteVersion)
        .when("the limit is raised", stage -> stage.update(requireNonNull(stage.cluster().get(KaiQueue.KIND, "", "a")).withLimit("gpu", 3)))
        .after(Duration.ofMinutes(20)).then(this::noteVersion)
        .then(stage -> assertThat(events(stage, "me", "SchedulingHeld")).hasSize(1)).run();

    assertThat(versions.get(1)).isNotEqualTo(versions.get(0));
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, false"})
  void aPodGroupOfOnePodGetsAnEventUnlessReportsAreFolded(boolean folds, boolean getsEvent) {
    full(folds ? cluster(8) : unfolded(cluster(8)))
        .with(KaiPodGroup.of("default", "alone", "a").withMinMember(1), KaiPodGroup.of("default", "pair", "a").withMinMember(2))
        .using(KaiPodGroups.NAME, KaiPodGroups.factory())
        .arrives(member("one", "alone"), member("first", "pair"), member("second", "pair")).after(SETTLE)
        .then(stage -> assertThat(events(stage, "one", "FailedScheduling")).isNotEmpty())
        .then(stage -> assertThat(!events(stage, "alone", "GangWaiting").isEmpty()).isEqualTo(getsEvent))
        .then(stage -> assertThat(events(stage, "pair", "GangWaiting")).isNotEmpty()).run();
  }

  private static PodFixture member(String name, String group) {
    return in("a", name, 4).annotation(KaiPodGroup.ANNOTATION, group);
  }

  @Test
  void aPodAtItsLimitRenewsItsEventToo() {
    cluster(8).with(queue("a", "", 1).withLimit("gpu", 1)).arrives(in("a", "me", 4)).after(SETTLE).then(this::noteVersion)
        .after(Duration.ofMinutes(110)).then(this::noteVersion)
        .then(stage -> assertThat(events(stage, "me", "SchedulingHeld")).hasSize(4)).run();

    assertThat(versions.get(1)).isEqualTo(versions.get(0));
  }

  @Test
  void otherFiguresAloneArePublishedAfterFiveMinutes() {
    full().then(says("Queue a uses 8 GPUs")).when("a pod ends", stage -> stage.delete("a0"))
        .after(Duration.ofMinutes(4)).then(says("Queue a uses 8 GPUs"))
        .after(Duration.ofMinutes(3)).then(says("Queue a uses 7 GPUs")).run();
  }

  @Test
  void afterAnHourOfWaitingTheyArePublishedEachHalfHour() {
    full().after(Duration.ofHours(2)).when("a pod ends", stage -> stage.delete("a0")).after(Duration.ofMinutes(6))
        .when("another ends", stage -> stage.delete("a2")).after(Duration.ofMinutes(20)).then(says("Queue a uses 7 GPUs"))
        .after(Duration.ofMinutes(20)).then(says("Queue a uses 6 GPUs")).run();
  }

  @Test
  void anotherCauseIsPublishedAtOnceAndCostsNoCycle() {
    List<Integer> attempts = new ArrayList<>();
    cluster(FairShareSettings.kai(Map.of("defaultReclaimMinRuntime", "1h")), 8)
        .with(queue("a", "", 0), queue("b", "", 0), queue("c", "", 4))
        .arrives(many("b", 8)).after(SETTLE).arrives(in("a", "me", 4)).after(SETTLE)
        .then(says("Queue a can reclaim its 4 GPUs from 2026-01-01T01:00:00Z")).then(stage -> attempts.add(attempts(stage)))
        .arrives(in("c", "owner", 4)).after(SETTLE)
        .then(says("Queue a uses 0 GPUs, and 4 more would exceed its fair share of 2"))
        .then(stage -> assertThat(events(stage, "me", "FailedScheduling")).hasSize(2).endsWith(message(stage)))
        .then(stage -> assertThat(attempts).containsExactly(attempts(stage))).run();
  }

  @Test
  void aNewLeaderLeavesAKnownReasonInPlace() {
    full().then(this::noteVersion).when("another leader takes over", stage -> stage.crashScheduler().startScheduler()).after(SETTLE)
        .then(this::noteVersion).run();

    assertThat(versions.get(1)).isEqualTo(versions.get(0));
  }

  @ParameterizedTest
  @CsvSource({"default, pod urgent", "other, a pod in another namespace"})
  void theOwnerOfAPreemptedPodLearnsTheCauseAndTheQueue(String namespace, String winner) {
    Pod victim = in("a", "web-0", 8).on("n0").obj().edit().editMetadata().addNewOwnerReference().withApiVersion("apps/v1")
        .withKind("ReplicaSet").withName("web").withUid("web").withController(true).endOwnerReference().endMetadata().build();
    cluster(8).with(queue("a", "", 8), victim).arrives(in("a", "urgent", 8).namespace(namespace).priority(60)).after(Duration.ofMinutes(2))
        .then(stage -> assertThat(events(stage, "web", "PodsPreempted"))
            .containsExactly("Evicting pod web-0: Preempted for " + winner + " of queue a, which has a higher priority"))
        .run();
  }
}
