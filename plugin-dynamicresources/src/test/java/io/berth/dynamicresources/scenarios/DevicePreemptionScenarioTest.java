package io.berth.dynamicresources.scenarios;

import static io.berth.dynamicresources.scenarios.DeviceObjects.claims;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.SETTLED;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.VICTIMS_ARE_GONE;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.meek;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.podOf;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.user;
import static io.berth.dynamicresources.scenarios.DevicePreemptions.withNodes;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.DeviceFixtures.claim;
import static io.berth.testkit.DeviceFixtures.slice;
import static io.berth.testkit.Fixtures.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ResourceKind;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.simulator.WriteInterceptor.Verb;
import io.berth.simulator.faults.WriteFault;
import io.berth.testkit.PodFixture;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Preemption for devices from the decision (t0) over the end of the victims (t1), the end of their reservation (t2) and of their allocation
 * (t3) to the preemptor's own reservation (t4). Source: KEP-5690.
 */
@Tag("preemption")
class DevicePreemptionScenarioTest {
  @Test
  void aDeviceIsTakenFromAVictimAndReachesThePreemptor() {
    withNodes(node("n").cpu("4"))
        .with(slice("n", "d1")).with(claims("a", "b"))
        .withClaimController()
        .arrives(user("low", 0, "a"))
        .arrives(user("high", 100, "b"))
        .then(stage -> assertThat(stage.pod("high")).isNominatedTo("n").evictsExactly("low"))
        .then(DevicePreemptionScenarioTest::lowIsToldWhyItGoes)
        .after(VICTIMS_ARE_GONE)
        .then(
            stage -> {
              assertThat(stage.pod("low")).isGone();
              assertThat(stage.pod("high")).isOn("n").evictsExactly("low");
              assertThat(stage.devicesAllocatedTo("b")).containsExactly("n/d1");
            })
        .run();
  }

  @Test
  void withTheGateForWaitingItGetsTheDeviceOfATerminatingPodInstead() {
    withNodes(node("n").cpu("4")).gate(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true)
        .with(slice("n", "d1", "d2")).with(claims("a", "b", "c", "d"))
        .withClaimController()
        .arrives(user("old", 100, "a"))
        .arrives(user("low", 0, "b"))
        .arrives(user("waiting", 0, "d"))
        .after(SETTLED)
        .when("old is deleted", stage -> stage.delete("old"))
        .arrives(user("high", 100, "c"))
        .then(stage -> assertThat(stage.pod("high")).isNominatedTo("n"))
        .after(VICTIMS_ARE_GONE)
        .then(stage -> assertThat(stage.pod("high")).isOn("n").evictsNobody())
        .then(stage -> assertThat(stage.devicesAllocatedTo("c")).containsExactly("n/d1"))
        .run();
  }

  /** The second pod lacks only CPUs, and the free device is held for it. The first would otherwise take that one. */
  @Test
  void withTheGateForWaitingAnEarlierNomineeLeavesALaterOneItsDevice() {
    withNodes(node("n").cpu("4")).gate(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS, true)
        .with(slice("n", "d1", "d2")).with(claims("a", "b", "c"))
        .withClaimController()
        .arrives(user("old", 100, "a").cpu("3"))
        .after(SETTLED)
        .when("the scheduler crashes", Stage::crashScheduler)
        .when("old is deleted", stage -> stage.delete("old"))
        .arrives(user("first", 100, "b").cpu("1").nominatedNodeName("n"), user("second", 100, "c").cpu("2").nominatedNodeName("n"))
        .when("the scheduler starts", Stage::startScheduler)
        .after(Duration.ofSeconds(5))
        .then(stage -> assertThat(Objects.requireNonNull(stage.world().scheduler()).explainRejections("default/first").get("n"))
            .containsExactly("DynamicResources: the pod would fit without the nominated pods [default/second]"))
        .after(VICTIMS_ARE_GONE)
        .then(stage -> assertThat(stage.devicesAllocatedTo("b")).containsExactly("n/d1"))
        .then(stage -> assertThat(stage.devicesAllocatedTo("c")).containsExactly("n/d2"))
        .run();
  }

  private static void lowIsToldWhyItGoes(Stage stage) {
    assertThat(podOf(stage, "low").getStatus().getConditions())
        .filteredOn(condition -> condition.getType().equals("DisruptionTarget"))
        .singleElement()
        .satisfies(condition -> assertThat(condition.getReason()).isEqualTo("PreemptionByScheduler"));
    assertThat(stage.cluster().events())
        .anySatisfy(
            event -> {
              assertThat(event.reason()).isEqualTo("Preempted");
              assertThat(event.regarding()).isEqualTo("default/low");
            });
  }

  @Test
  void withoutTheGateNobodyIsEvictedForADevice() {
    withNodes(node("n").cpu("4"))
        .gate(FeatureGates.DRA_PREEMPTION, false)
        .with(slice("n", "d1")).with(claims("a", "b"))
        .arrives(user("low", 0, "a"))
        .arrives(user("high", 100, "b"))
        .after(Duration.ofMinutes(6))
        .then(stage -> assertThat(stage.pod("high")).isPendingBecause("cannot allocate all claims").evictsNobody())
        .run();
  }

  @Test
  void aPodOfEqualPriorityDoesNotStealWhatWasFreedForAnother() {
    withNodes(node("n").cpu("4"))
        .with(slice("n", "d1")).with(claims("a", "b", "c"))
        .withClaimController()
        .arrives(user("low", 0, "a"))
        .arrives(meek("thief", 100, "b"))
        .after(Duration.ofSeconds(1))
        .arrives(user("high", 100, "c"))
        .after(Duration.ofMinutes(2))
        .then(
            stage -> {
              assertThat(stage.pod("high")).isOn("n").evictsExactly("low");
              assertThat(stage.pod("thief")).isPending();
            })
        .run();
  }

  @Test
  void aPodOfHigherPriorityMayTakeItAndThenThePreemptorPreemptsAgain() {
    withNodes(node("n1").cpu("4"), node("n2").cpu("4"))
        .with(slice("n1", "d1"), slice("n2", "d1"))
        .with(claims("a", "b", "c", "d"))
        .withClaimController()
        .arrives(user("low", 0, "a"))
        .arrives(user("middle", 10, "b"))
        .arrives(user("high", 100, "c"))
        .arrives(meek("highest", 200, "d"))
        .after(Duration.ofMinutes(3))
        .then(
            stage -> {
              assertThat(stage.pod("highest")).isScheduled();
              assertThat(stage.pod("high")).isScheduled().evictsExactly("low", "middle");
            })
        .run();
  }

  @Test
  void whatVictimsHadTooMuchIsNotFreeBeforeTheirClaimIsReleased() {
    withNodes(node("n").cpu("4"))
        .with(slice("n", "d1", "d2"), claim("a", "gpu", 2)).with(claims("b", "c"))
        .arrives(user("low", 0, "a"))
        .arrives(user("high", 100, "b"))
        .after(VICTIMS_ARE_GONE)
        .arrives(meek("other", 50, "c"))
        .after(Duration.ofMinutes(1))
        .then(
            stage -> {
              assertThat(stage.pod("other")).isPendingBecause("cannot allocate all claims");
              assertThat(stage.devicesAllocatedTo("a")).containsExactly("n/d1", "n/d2");
            })
        .withClaimController()
        .after(SETTLED)
        .then(
            stage -> {
              assertThat(stage.pod("high")).isOn("n");
              assertThat(stage.pod("other")).isOn("n");
              assertThat(stage.devicesAllocatedTo("b")).containsExactly("n/d1");
              assertThat(stage.devicesAllocatedTo("c")).containsExactly("n/d2");
            })
        .run();
  }

  /** Beside the preemptor d3 seems free, since the victim's claim has more than the preemptor takes; d4 is free in any case. */
  @Test
  void aDeviceThatIsFreeInAnyCaseIsGivenToOthersMeanwhile() {
    withNodes(node("n").cpu("4"))
        .with(slice("n", "d1", "d2", "d3", "d4"), claim("a", "gpu", 3), claim("b", "gpu", 2), claim("c", "gpu", 1))
        .arrives(user("low", 0, "a"))
        .arrives(user("high", 100, "b"))
        .after(VICTIMS_ARE_GONE)
        .arrives(meek("other", 50, "c"))
        .after(Duration.ofSeconds(5))
        .then(
            stage -> {
              assertThat(stage.pod("other")).isOn("n");
              assertThat(stage.devicesAllocatedTo("c")).containsExactly("n/d4");
            })
        .withClaimController()
        .after(SETTLED)
        .then(
            stage -> {
              assertThat(stage.pod("high")).isOn("n");
              assertThat(stage.devicesAllocatedTo("b")).containsExactly("n/d1", "n/d2");
            })
        .run();
  }

  @Test
  void aPreemptorThatIsDeletedLeavesTheDeviceToOthers() {
    withNodes(node("n").cpu("4"))
        .with(slice("n", "d1")).with(claims("a", "b", "c"))
        .arrives(user("low", 0, "a"))
        .arrives(meek("other", 50, "c"))
        .arrives(user("high", 100, "b"))
        .after(VICTIMS_ARE_GONE)
        .when("the preemptor is deleted", stage -> stage.delete("high"))
        .withClaimController()
        .after(SETTLED)
        .then(stage -> assertThat(stage.pod("other")).isOn("n"))
        .run();
  }

  /** The victim is terminating after 5 s, and gone after 60 s, when its claim still has the device. */
  @ParameterizedTest
  @ValueSource(ints = {5, 60})
  void aNewSchedulerHoldsTheDeviceAndEvictsNoSecondVictim(int restartAfterSeconds) {
    withNodes(node("n1").cpu("4"), node("n2").cpu("4"))
        .with(slice("n1", "d1"), slice("n2", "d1")).with(claims("a", "b", "c", "d"))
        .arrives(user("low", 0, "a")).arrives(user("medium", 10, "b")).arrives(meek("thief", 100, "c"))
        .after(Duration.ofSeconds(1))
        .arrives(user("high", 100, "d"))
        .after(Duration.ofSeconds(restartAfterSeconds))
        .when("the scheduler restarts", stage -> stage.crashScheduler().startScheduler())
        .after(VICTIMS_ARE_GONE)
        .withClaimController()
        .after(SETTLED)
        .then(stage -> {
          assertThat(stage.world().removed()).containsExactly("low");
          assertThat(stage.devicesAllocatedTo("d")).hasSize(1);
          assertThat(stage.pod("thief")).isPending();
        })
        .run();
  }

  /** The earlier scheduler has allocated the only device of node n to "low", nominated "high" there, and crashed. */
  private Scenario crashedInTheBindingOf(PodFixture low) {
    return withNodes(node("n").cpu("4"))
        .with(slice("n", "d1")).with(claims("a", "b", "c"))
        .withClaimController()
        .when("no scheduler runs", Stage::crashScheduler)
        .arrives(low.uid("low").nominatedNodeName("n"), user("thief", 0, "c"), user("high", 100, "b").nominatedNodeName("n"))
        .when("the claim was written", stage -> DevicePreemptions.allocate(stage, "a", "n/d1", "low"))
        .when("a scheduler starts", Stage::startScheduler)
        .after(SETTLED);
  }

  @Test
  void aNewSchedulerTakesTheDeviceOfAVictimThatWasBeingBound() {
    crashedInTheBindingOf(user("low", 0, "a"))
        .then(stage -> {
          assertThat(stage.pod("high")).isOn("n").evictsNobody();
          assertThat(stage.pod("low")).isPending();
          assertThat(stage.pod("thief")).isPending();
        })
        .run();
  }

  @Test
  void aNewSchedulerLeavesItsDeviceToAPodOfEqualPriorityThatWasBeingBound() {
    crashedInTheBindingOf(user("low", 100, "a"))
        .then(stage -> {
          assertThat(stage.pod("low")).isOn("n");
          assertThat(stage.pod("high")).isPending();
        })
        .run();
  }

  @Test
  void anEvictionThatFailsIsTriedAgain() {
    withNodes(node("n").cpu("4"))
        .with(slice("n", "d1")).with(claims("a", "b"))
        .withClaimController()
        .arrives(user("low", 0, "a"))
        .when("two deletes fail", stage ->
            stage.faults().arm(WriteFault.failing().on(Verb.DELETE).ofKind(ResourceKind.PODS).atMost(2)))
        .arrives(user("high", 100, "b"))
        .after(Duration.ofMinutes(3))
        .then(stage -> assertThat(stage.pod("high")).isOn("n"))
        .run();
  }
}
