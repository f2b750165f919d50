package io.berth.preemption.scenarios;

import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.scenario.Scenario;
import io.berth.services.internal.room.ShortcutCheck;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The gate {@code PreemptionWaitsForTerminatingPods}. The preemptor could evict {@code low} from n2, while its equal is leaving n1. */
class TerminationWaitScenarioTest {
  private static final Duration MOMENT = Duration.ofSeconds(2);

  private static Scenario leaving(boolean gate, PodFixture... fromFirstNode) {
    Scenario scenario = Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("4")).strict()
        .gate(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, gate)
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)))
        .running(pod("low").cpu("4").terminationGracePeriodSeconds(30).on("n2"));
    for (PodFixture pod : fromFirstNode) {
      scenario = scenario.running(pod.priority(9).on("n1"));
    }
    return scenario.after(MOMENT)
        .when("the old pods are deleted", stage -> Stream.of(fromFirstNode).forEach(pod -> stage.delete(pod.info().name())));
  }

  private static PodFixture old(String name, String cpus, int grace) {
    return pod(name).cpu(cpus).terminationGracePeriodSeconds(grace);
  }

  private static PodFixture preemptor(String name) {
    return pod(name).cpu("4").priority(9);
  }

  @Test
  void aPreemptorWaitsForThePodThatIsLeaving() {
    leaving(true, old("old", "4", 90)).arrives(preemptor("new")).after(MOMENT)
        .then(stage -> assertThat(stage.pod("new")).isNominatedTo("n1").isPendingBecause("waiting for a terminating pod to leave node n1"))
        .after(Duration.ofSeconds(90))
        .then(stage -> assertThat(stage.pod("new")).isOn("n1").evictsNobody())
        .run();
  }

  @ParameterizedTest
  @CsvSource({"false, 30", "true, 95"})
  void itEvictsWithoutTheGateOrIfTheWaitIsOverAMinuteLonger(boolean gate, int grace) {
    leaving(gate, old("old", "4", grace)).arrives(preemptor("new")).after(MOMENT)
        .then(stage -> assertThat(stage.pod("new")).isNominatedTo("n2").evictsExactly("low"))
        .run();
  }

  @Test
  void theSecondPreemptorDoesNotCountOnTheSameRoom() {
    leaving(true, old("old", "4", 30)).arrives(preemptor("first"), preemptor("second")).after(MOMENT)
        .then(stage -> assertThat(stage.pod("first")).isNominatedTo("n1"))
        .then(stage -> assertThat(stage.pod("second")).isNominatedTo("n2").evictsExactly("low"))
        .run();
  }

  @Test
  void aLowerPriorityDoesNotGetTheRoomThatComesFreeFirst() {
    leaving(true, old("quick", "2", 10), old("slow", "2", 60)).arrives(pod("small").cpu("2"), preemptor("new"))
        .after(Duration.ofSeconds(65))
        .then(stage -> assertThat(stage.pod("new")).isOn("n1").evictsNobody())
        .then(stage -> assertThat(stage.pod("small")).isPending())
        .run();
  }

  @Test
  void itEvictsAfterAllIfThePodHangs() {
    leaving(true, old("old", "4", 30)).when("the kubelets stop", stage -> stage.world().kubelets().stop()).arrives(preemptor("new"))
        .after(Duration.ofSeconds(55))
        .then(stage -> assertThat(stage.pod("new")).evictsNobody())
        .after(Duration.ofSeconds(40))
        .then(stage -> assertThat(stage.pod("new")).isNominatedTo("n2").evictsExactly("low"))
        .run();
  }

  @Test
  void itDoesNotWaitForASlowNeighbourOnceAHigherPriorityHasTakenItsRoom() {
    leaving(true, old("quick", "2", 30), old("slow", "2", 3600)).arrives(pod("new").cpu("2").priority(9)).after(MOMENT)
        .arrives(pod("urgent").cpu("2").priority(99).preemptionPolicy("Never"))
        .after(Duration.ofSeconds(65))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1"))
        .then(stage -> assertThat(stage.pod("new")).isNominatedTo("n2").evictsExactly("low"))
        .run();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"9, 1, false", "99, 3, false", "9, 3, true"})
  void aLaterWaiterDoesNotKeepAPodFromItsRoom(int priority, String cpus, boolean restarts) {
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("4")).strict().gate(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true)
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)))
        .running(old("low", "4", 30).on("n2"), old("quick", "1", 30).priority(99).on("n1"), old("slow", "3", 80).priority(99).on("n1"))
        .when("the quick pod is deleted", stage -> stage.delete("quick")).arrives(pod("first").cpu("1").priority(9)).after(MOMENT)
        .when("the slow pod is deleted", stage -> stage.delete("slow")).arrives(pod("another").cpu(cpus).priority(priority)).after(MOMENT)
        .when("the scheduler may restart", stage -> {
          if (restarts) {
            stage.crashScheduler().startScheduler();
          }
        })
        .after(Duration.ofSeconds(32))
        .then(stage -> assertThat(stage.pod("first")).isOn("n1"))
        .after(Duration.ofSeconds(55))
        .then(stage -> assertThat(stage.pod("another")).isOn("n1").evictsNobody())
        .run();
  }

  /** With four CPUs, the higher priority needs the waiting pod's room too. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"3, n1", "4, n2"})
  void aHigherPriorityThatEvictsBesideAWaitingPodDelaysItOnlyIfItNeedsItsRoom(String cpus, String nodeOfFirst) {
    Scenario.withNodes(node("n1").hostname().cpu("4"), node("n2").cpu("4")).strict()
        .gate(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true)
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)))
        .running(old("low", "4", 30).on("n2"), old("quick", "1", 30).priority(50).on("n1"), old("slow", "3", 600).priority(20).on("n1"))
        .when("the quick pod is deleted", stage -> stage.delete("quick")).arrives(pod("first").cpu("1").priority(9)).after(MOMENT)
        .arrives(pod("urgent").cpu(cpus).priority(99).nodeSelector("kubernetes.io/hostname", "n1"))
        .after(Duration.ofSeconds(100))
        .then(stage -> assertThat(stage.pod("first")).isOn(nodeOfFirst))
        .after(Duration.ofSeconds(505))
        .then(stage -> assertThat(stage.pod("urgent")).isOn("n1"))
        .run();
  }

  @Test
  void roomThatComesFreeAfterTheForecastIsAwaitedToo() {
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("4"), node("n3").cpu("4")).strict()
        .gate(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true)
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)))
        .running(old("a", "4", 30).priority(9).on("n1"), old("b", "4", 30).priority(9).on("n2"), old("low", "4", 30).on("n3"))
        .when("one pod is deleted", stage -> stage.delete("a")).arrives(preemptor("first")).after(Duration.ofMillis(100))
        .when("another pod is deleted", stage -> stage.delete("b")).arrives(preemptor("second"), preemptor("third")).after(MOMENT)
        .then(stage -> assertThat(stage.pod("second")).isNominatedTo("n2"))
        .then(stage -> assertThat(stage.pod("third")).isNominatedTo("n3").evictsExactly("low"))
        .run();
  }

  /** The pod {@code db-0} comes back. It leaves n1 to the large pod, and shares n2 with the small one. */
  @Test
  void aPreemptorWaitsBesideAPodThatComesBackOnAnotherNode() {
    Scenario.withNodes(node("n1").cpu("4"), node("n2").cpu("3"), node("n3").cpu("4")).strict()
        .gate(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true)
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)))
        .with(new StatefulSetBuilder().withNewMetadata().withNamespace("default").withName("db").endMetadata()
            .withNewSpec().withReplicas(1).endSpec().build())
        .running(old("db-0", "2", 30).priority(9).ownerReference("apps/v1", "StatefulSet", "db").on("n1"),
            old("a", "2", 30).priority(9).on("n1"), old("b", "3", 30).priority(9).on("n2"), old("low", "4", 30).on("n3"))
        .when("the old pods are deleted", stage -> List.of("db-0", "a", "b").forEach(stage::delete))
        .arrives(preemptor("large"), pod("small").cpu("1").priority(9)).after(Duration.ofMillis(100))
        .then(stage -> assertThat(stage.pod("large")).isNominatedTo("n1"))
        .then(stage -> assertThat(stage.pod("small")).isNominatedTo("n2").evictsNobody())
        .run();
  }

  /** In seeds 4 and 33, the room grows for a pod that had got no seat. */
  static IntStream seeds() {
    return IntStream.concat(IntStream.rangeClosed(1, Integer.getInteger("forecast.runs", 5)), IntStream.of(33));
  }

  /** Pods of several sizes and priorities arrive while others begin to terminate, all within the second for which seats are kept. */
  @Tag("slow")
  @ParameterizedTest
  @MethodSource("seeds")
  void theSharedForecastAgreesWithAFreshOne(int seed) {
    var random = new SplittableRandom(seed);
    List<String> disagreements = new ArrayList<>();
    Scenario scenario = Scenario.withNodes(IntStream.range(0, 8).mapToObj(i -> node("n" + i).cpu("4")).toArray(NodeFixture[]::new)).strict()
        .gate(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true)
        .kubelets(kubelets -> kubelets.withTerminationDelay(Duration.ofDays(1)));
    List<String> deletable = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      int cpus = random.nextInt(1, 4);
      deletable.add("old" + i);
      scenario = scenario.running(old("old" + i, Integer.toString(cpus), random.nextInt(1, 5) * 30).priority(99).on("n" + i),
          old("low" + i, Integer.toString(4 - cpus), random.nextInt(1, 3) * 30).on("n" + i));
    }
    scenario = scenario.when("shortcuts are checked", stage -> {
      ShortcutCheck.set(requireNonNull(stage.world().scheduler()).room(), true);
      ShortcutCheck.reportTo(requireNonNull(stage.world().scheduler()).room(), disagreements::add);
    });
    for (int burst = 0; burst < 3; burst++) {
      List<String> deleted = Stream.generate(() -> deletable.remove(random.nextInt(deletable.size()))).limit(random.nextInt(3)).toList();
      PodFixture[] arriving = IntStream.range(4 * burst, 4 * burst + 4)
          .mapToObj(i -> pod("new" + i).cpu(Integer.toString(random.nextInt(1, 4))).priority(random.nextInt(9, 11))
              .preemptionPolicy(random.nextInt(5) == 0 ? "Never" : "PreemptLowerPriority"))
          .toArray(PodFixture[]::new);
      scenario =
          scenario.when(deleted + " are deleted", stage -> deleted.forEach(stage::delete)).arrives(arriving).after(Duration.ofMillis(200));
    }

    scenario.after(MOMENT).then(stage -> assertThat(disagreements).isEmpty()).run();
  }

  @Test
  void aRestartedSchedulerEvictsNothingEither() {
    leaving(true, old("old", "4", 60)).arrives(preemptor("new")).after(MOMENT)
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler())
        .after(Duration.ofSeconds(65))
        .then(stage -> assertThat(stage.pod("new")).isOn("n1").evictsNobody())
        .run();
  }
}
