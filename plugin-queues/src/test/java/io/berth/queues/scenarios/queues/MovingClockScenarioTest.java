package io.berth.queues.scenarios.queues;

import static io.berth.queues.scenarios.queues.SharedCluster.SETTLE;
import static io.berth.queues.scenarios.queues.SharedCluster.cluster;
import static io.berth.queues.scenarios.queues.SharedCluster.evicted;
import static io.berth.queues.scenarios.queues.SharedCluster.in;
import static io.berth.queues.scenarios.queues.SharedCluster.queue;
import static io.berth.scenario.ScenarioAssertions.assertThat;
import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;

import io.berth.resize.plugins.Backfill;
import io.berth.scenario.Scenario;
import io.berth.scenario.internal.SchedulerClock;
import io.berth.scenario.internal.WorldAccess;
import io.berth.simulator.internal.MovingClock;
import io.berth.testkit.PodFixture;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Decisions that must not depend on two reads of the clock being equal. */
class MovingClockScenarioTest {
  private static final Duration HOLD_AFTER = Duration.ofMinutes(5);

  private static Scenario withMovingClock(Scenario scenario) {
    return scenario.when("the scheduler gets a moving clock", stage -> {
      WorldAccess.get().observe(stage.world(), new SchedulerClock(new MovingClock(stage.world().time())));
      stage.crashScheduler().startScheduler();
    });
  }

  private static Scenario backfilling() {
    return withMovingClock(Scenario.withNodes(node("n0").cpu("2").label("pool", "a"), node("n1").cpu("2").label("pool", "b")).strict()
        .using(Backfill.NAME, Backfill.factory()).kubelets(options -> options.withRunTime(pod -> Optional.empty())).inThisOrderOnly());
  }

  private static PodFixture job(String name, int cpus) {
    return pod(name).cpu("" + cpus).restartPolicy("Never");
  }

  /** A task that begins so many microseconds before a deadline passes it with each of its reads in turn. */
  static IntStream leads() {
    return IntStream.rangeClosed(1, 30);
  }

  @Test
  void aReclaimWhoseNodeIsDeletedTakesAnother() {
    withMovingClock(cluster(2, 2).with(queue("owner", "", 4), queue("borrower", "", 0)))
        .running(in("borrower", "slow", 2).terminationGracePeriodSeconds(600).on("n0"))
        .running(in("borrower", "quick", 2).priority(1).terminationGracePeriodSeconds(1).on("n1"))
        .kubelets(options -> options.withTerminationDelay(Duration.ofHours(1)))
        .arrives(in("owner", "winner", 2)).after(SETTLE).then(evicted("slow"))
        .when("its node is deleted", stage -> stage.removeNode("n0")).after(SETTLE)
        .then(stage -> assertThat(stage.pod("winner")).isOn("n1")).run();
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("leads")
  void aJobThatBecomesDueDuringAReviewGetsItsTurn(int lead) {
    backfilling().running(job("a", 1).on("n0"), job("b", 1).on("n1"))
        .arrives(job("first", 2).nodeSelector("pool", "a")).after(Duration.ofSeconds(100))
        .arrives(job("second", 2).nodeSelector("pool", "b")).after(HOLD_AFTER.minus(lead, ChronoUnit.MICROS))
        .when("a change causes a review", stage -> stage.changeNode("n0", node -> node.editMetadata().addToLabels("a", "b").endMetadata()))
        .after(SETTLE).arrives(job("small", 1))
        .then(stage -> assertThat(stage.pod("small")).isPendingBecause("held for pod default/second")).run();
  }

  @Test
  void podsThatHaveYetToStartEndAtTheSameTimeSoTheEmptierNodeIsHeld() {
    backfilling().when("pods are bound, and no kubelet starts them", stage -> {
      stage.world().kubelets().stop();
      stage.create(withDeadline(job("a", 2).on("n0"))).create(withDeadline(job("b", 1).on("n1")));
    }).arrives(job("large", 2)).after(HOLD_AFTER.plus(SETTLE))
        .then(stage -> assertThat(stage.pod("large")).isPendingBecause("room is held for this job on node n1")).run();
  }

  private static Pod withDeadline(PodFixture pod) {
    return pod.obj().edit().editSpec().withActiveDeadlineSeconds(3600L).endSpec().build();
  }
}
