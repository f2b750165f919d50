package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.placed;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.CycleState;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.Snapshot;
import io.berth.framework.model.PodInfo;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.Backfill;
import io.berth.resize.plugins.FairShare;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.RecordedEvent;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Pods that report when they last saved their work. The queues {@code a} and {@code b} borrow from {@code owner}. */
class CheckpointsScenarioTest {
  private static final String ANNOTATION = "berth.io/last-checkpoint";

  private static Scenario nodesWith(int... gpus) {
    return cluster(FairShare.factory(), gpus).with(queue("a", "", 0), queue("b", "", 0), queue("owner", "", 32))
        .kubelets(options -> options.withRunTime(pod -> Optional.empty()));
  }

  private static PodFixture job(String queue, String name, int gpus) {
    return in(queue, name, gpus).restartPolicy("Never");
  }

  private static PodFixture member(String gang, PodFixture pod) {
    return pod.annotation(KaiPodGroup.ANNOTATION, gang);
  }

  private static Consumer<Stage> writes(String pod, String text) {
    return stage -> stage.changePod(pod, edit -> edit.editMetadata().addToAnnotations(ANNOTATION, text).endMetadata());
  }

  private static Consumer<Stage> saved(String pod, Duration ago) {
    return stage -> writes(pod, stage.world().time().now().minus(ago).toString()).accept(stage);
  }

  private static Consumer<Stage> saves(String pod) {
    return saved(pod, Duration.ZERO);
  }

  /** Fills two nodes with a job that has run for an hour, and one that has run for 20 minutes. */
  private static Scenario oldAndYoung(Scenario cluster, String queueOfOld, String queueOfYoung) {
    return cluster.arrives(job(queueOfOld, "old", 8)).after(ofMinutes(40)).arrives(job(queueOfYoung, "young", 8)).after(ofMinutes(20));
  }

  private static Scenario reclaimed(Scenario story) {
    return story.arrives(job("owner", "owner", 8)).after(ofMinutes(3)).then(placed("owner", 1));
  }

  private static List<String> warnings(Stage stage) {
    return stage.cluster().events().stream().filter(event -> event.reason().equals("CheckpointIgnored")).map(RecordedEvent::note).toList();
  }

  @ParameterizedTest
  @CsvSource({"1, old", "30, young"})
  void aReclaimTakesTheJobWithTheLeastWorkSinceItsCheckpoint(int minutes, String victim) {
    reclaimed(oldAndYoung(nodesWith(8, 8), "a", "a").when("the old job has saved", saved("old", ofMinutes(minutes))))
        .then(evicted(victim)).then(stage -> assertThat(warnings(stage)).isEmpty()).run();
  }

  @Test
  void aPreemptionDoesTheSame() {
    oldAndYoung(nodesWith(8, 8), "owner", "owner").when("the old job saves", saves("old")).arrives(job("owner", "urgent", 8).priority(50))
        .after(ofMinutes(3)).then(evicted("old")).run();
  }

  @Test
  void aCheckpointDoesNotMakeItsQueueGive() {
    reclaimed(oldAndYoung(nodesWith(8, 8), "a", "b").when("the old job saves", saves("old"))).then(evicted("young")).run();
  }

  @Tag("slow")
  @Test
  void eachOfTwoGivingQueuesChoosesAmongItsOwnJobs() {
    nodesWith(8, 8, 8, 8, 8).with(KaiPodGroup.of("default", "w", "owner").withMinMember(2))
        .arrives(job("a", "a-saves", 8), job("a", "a-saves-too", 8), job("b", "b-old", 8)).after(ofMinutes(40))
        .arrives(job("a", "a-young", 8), job("b", "b-young", 8)).after(ofMinutes(20))
        .when("two jobs of a have saved", saves("a-saves").andThen(saved("a-saves-too", ofMinutes(1))))
        .arrives(member("w", job("owner", "w0", 8)), member("w", job("owner", "w1", 8))).after(ofMinutes(3))
        .then(evicted("a-saves", "b-young")).run();
  }

  /** The owner needs all GPUs of either victim, so only their lost work counts. */
  @ParameterizedTest
  @CsvSource({"15, g0 g1", "25, young", "-1, young"})
  void aGangCountsFromItsOldestCheckpoint(int minutesOfSecond, String victims) {
    Scenario story = nodesWith(8, 8).with(KaiPodGroup.of("default", "g", "a").withMinMember(2))
        .running(member("g", job("a", "g0", 4)).on("n0"), member("g", job("a", "g1", 4)).on("n0")).after(ofMinutes(40))
        .arrives(job("a", "young", 8))
        .after(ofMinutes(20)).when("one member saves", saves("g0"));
    if (minutesOfSecond >= 0) {
      story.when("the other has saved", saved("g1", ofMinutes(minutesOfSecond)));
    }
    reclaimed(story).then(evicted(victims.split(" "))).run();
  }

  @Test
  void aLoanEvictsNoLongRunningJobThatHasJustSaved() {
    oldAndYoung(nodesWith(8, 8), "a", "a").when("both save", saves("old").andThen(saves("young"))).arrives(job("b", "borrower", 8))
        .after(ofMinutes(10)).then(evicted()).run();
  }

  @Test
  void aCheckpointDoesNotEndAMinimumRunTime() {
    oldAndYoung(cluster(FairShare.factory(Map.of("defaultReclaimMinRuntime", "30m")), 8, 8).with(queue("a", "", 0), queue("owner", "", 8)),
        "a", "a").when("both have saved", saved("old", ofMinutes(10)).andThen(saves("young")))
        .arrives(job("owner", "owner", 8)).after(ofMinutes(3)).then(evicted("old")).run();
  }

  @Test
  void aLowerPriorityStillGoesFirst() {
    reclaimed(nodesWith(8, 8).arrives(job("a", "high", 8).priority(10), job("a", "low", 8)).after(ofHours(1))
        .when("the higher priority saves", saves("high"))).then(evicted("low")).run();
  }

  @Test
  void aJobThatIsProtectedAfterAReclaimStaysSoAfterItsCheckpoint() {
    nodesWith(8, 8).arrives(job("a", "old", 8)).after(ofMinutes(40)).arrives(job("a", "first", 8).ownerReference("batch/v1", "Job", "j"))
        .after(ofMinutes(3)).when("the old job saves", saved("old", ofMinutes(5))).arrives(job("owner", "short", 8)).after(ofMinutes(1))
        .then(evicted("first")).arrives(job("a", "second", 8).ownerReference("batch/v1", "Job", "j")).after(ofMinutes(40))
        .when("the owner ends", stage -> stage.delete("short")).after(ofMinutes(4)).then(placed("second", 1))
        .when("the replacement saves", saves("second")).arrives(job("owner", "owner", 8)).after(ofMinutes(1))
        .then(placed("second", 1)).then(placed("old", 0)).run();
  }

  /** Without the older job's checkpoint, the protection would yield to that job's far greater loss. */
  @Test
  void aJobThatHasJustSavedGoesInsteadOfAProtectedOne() {
    nodesWith(8, 8).arrives(job("a", "old", 8)).after(ofHours(2)).arrives(job("a", "first", 8).ownerReference("batch/v1", "Job", "j"))
        .after(ofMinutes(3)).arrives(job("owner", "short", 8)).after(ofMinutes(1)).then(evicted("first"))
        .arrives(job("a", "second", 8).ownerReference("batch/v1", "Job", "j")).when("the owner ends", stage -> stage.delete("short"))
        .after(ofMinutes(4)).when("both have saved", saves("second").andThen(saved("old", ofMinutes(7))))
        .arrives(job("owner", "owner", 8)).after(ofMinutes(1)).then(placed("second", 1)).then(placed("old", 0)).run();
  }

  static Stream<String> ignoredTexts() {
    return Stream.of("yesterday", "", "2020-01-01T00:00:00Z", "2099-01-01T00:00:00Z", "+1000000000-12-31T23:59:59Z", "9".repeat(200_000));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("ignoredTexts")
  void anImplausibleTimeIsIgnoredWithOneWarning(String text) {
    reclaimed(oldAndYoung(nodesWith(8, 8), "a", "a").when("it is written", writes("old", text)).after(SETTLE)
        .when("another is written", writes("old", text + "0"))).then(evicted("young"))
        .then(stage -> assertThat(warnings(stage)).singleElement().asString().contains("Pod default/old: the annotation " + ANNOTATION))
        .run();
  }

  @Test
  void aTimeInTheFutureStaysIgnoredWhenItHasPassed() {
    reclaimed(oldAndYoung(nodesWith(8, 8), "a", "a").when("it is announced", saved("old", ofMinutes(-5))).after(ofMinutes(6)))
        .then(evicted("young")).run();
  }

  @ParameterizedTest
  @CsvSource({"1, old, 0", "-60, young, 1"})
  void aPluginCanSupplyTheTime(int minutesAgo, String victim, int warnings) {
    Map<String, Instant> store = new HashMap<>();
    var plugin = new PreemptionExtensions() {
      @Override
      public String name() {
        return "Store";
      }

      @Override
      public @Nullable Instant lastCheckpointOf(PodInfo pod) {
        return store.get(pod.name());
      }
    };
    reclaimed(oldAndYoung(nodesWith(8, 8).using(plugin), "a", "a")
        .when("the old job has saved", stage -> store.put("old", stage.world().time().now().minus(ofMinutes(minutesAgo)))))
        .then(evicted(victim)).then(stage -> assertThat(warnings(stage)).hasSize(warnings)).run();
  }

  @Test
  void anUpdateWakesNoPod() {
    Map<String, Integer> tries = new HashMap<>();
    var counter = new PreFilterPlugin() {
      @Override
      public String name() {
        return "Counter";
      }

      @Override
      public PreFilterDecision preFilter(CycleState state, PodInfo pod, Snapshot snapshot) {
        tries.merge(pod.name(), 1, Integer::sum);
        return PreFilterDecision.SKIP;
      }
    };
    oldAndYoung(nodesWith(8, 8).using(counter).using(Backfill.NAME, Backfill.factory()), "a", "a")
        .with(KaiPodGroup.of("default", "w", "b").withMinMember(2))
        .arrives(job("b", "single", 8), member("w", job("b", "w0", 8)), member("w", job("b", "w1", 8))).after(ofMinutes(3))
        .then(stage -> assertThat(requireNonNull(tries.get("single"))).isPositive())
        .when("a job saves", saves("old").andThen(stage -> tries.clear())).after(SETTLE)
        .when("it saves again", saves("old")).after(SETTLE).then(stage -> assertThat(tries).isEmpty()).run();
  }
}
