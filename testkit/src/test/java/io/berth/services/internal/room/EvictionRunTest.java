package io.berth.services.internal.room;

import static io.berth.framework.disruption.EvictionCause.PLAN_EVICTION;
import static io.berth.framework.disruption.EvictionCause.RECLAIM;
import static io.berth.services.internal.room.RoomBench.request;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.berth.framework.NominatingInfo;
import io.berth.framework.PodInPreBind;
import io.berth.framework.cluster.EvictionOutcome;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.disruption.PreemptionExecutor;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The requests with which victims are evicted, for each cause. */
class EvictionRunTest {
  private final RoomBench bench = new RoomBench();
  private final PodInfo first = bench.running(pod("first"));
  private final PodInfo last = bench.running(pod("last"));
  private final PodInfo winner = bench.pending(pod("winner").priority(10));

  private void failNextWrites(int count) {
    IntStream.range(0, count).forEach(i -> bench.writes.next(new WriteOutcome.Failed<>("no answer", null)));
  }

  @Test
  void aPreemptionMarksAndDeletesItsLastVictimAfterTheOthers() {
    bench.writes.hold();
    PreemptionExecutor executor = bench.preempt(winner, first, last);
    bench.pass(0);
    assertThat(bench.writes.requests()).containsExactly("patch default/first");
    assertThat(executor.preEnqueue(winner)).hasReasons("waiting for the preemption for this pod to be finished");

    bench.writes.releaseAll();
    bench.pass(1);

    assertThat(bench.writes.requests())
        .containsExactly("patch default/first", "delete pods default/first", "patch default/last", "delete pods default/last");
    assertThat(bench.writes.patches().get(0).conditions()).extracting(PodCondition::getType, PodCondition::getReason)
        .containsExactly(tuple("DisruptionTarget", "PreemptionByScheduler"));
    assertThat(executor.preEnqueue(winner)).isSuccess();
  }

  @Test
  void aFailedPreemptionSparesItsLastVictimAndWakesThePreemptor() {
    failNextWrites(1);

    bench.preempt(winner, first, last);
    bench.pass(60);

    assertThat(bench.writes.requests()).containsExactly("patch default/first");
    assertThat(bench.room.isVictim(last)).isFalse();
    assertThat(bench.handle.activated()).containsExactly(winner);
  }

  @Test
  void aPreemptorClearsTheNominationsOfLowerPrioritiesOnItsNode() {
    bench.handle.nominator().addNominatedPod(bench.pending(pod("lower").priority(9)), NominatingInfo.override("n1"));
    bench.handle.nominator().addNominatedPod(bench.pending(pod("equal").priority(10)), NominatingInfo.override("n1"));

    bench.preempt(winner, first);
    bench.pass(0);

    assertThat(bench.handle.nominator().nominatedPodsForNode("n1")).extracting(PodInfo::name).containsExactly("equal", "winner");
  }

  @ParameterizedTest(name = "after {0} failures: {1}")
  @CsvSource({"4, RELEASING", "5, ABANDONED"})
  void aReclaimMakesFiveAttempts(int failures, Reservation.State state) {
    failNextWrites(failures);

    Reservation reservation = bench.open(request(RECLAIM, winner, first));
    bench.pass(20);

    assertThat(reservation.state()).isEqualTo(state);
  }

  @Test
  void aVictimThatIsGoneAlreadyIsNoFailure() {
    bench.writes.next(new WriteOutcome.NotFound<>("not found"));

    Reservation reservation = bench.open(request(RECLAIM, winner, first));
    bench.remove(first);

    assertThat(reservation.state()).isEqualTo(Reservation.State.FREE);
    assertThat(bench.handle.recordedEvents().events()).noneMatch(event -> event.said().reason().equals("Preempted"));
  }

  @Test
  void aPlanStopsAtTheFirstVictimThatABudgetProtects() {
    bench.writes.next(new EvictionOutcome.BlockedByBudget("budget web"));

    Reservation reservation = bench.open(request(PLAN_EVICTION, winner, first, last));
    bench.pass(60);

    assertThat(bench.writes.requests()).containsExactly("evict default/first");
    assertThat(reservation.state()).isEqualTo(Reservation.State.ABANDONED);
    assertThat(reservation.reason()).contains("budget web");
  }

  @Test
  void aPlanTakesBackAVictimInPreBindUnlessAPluginHasMarkedIt() {
    PodInfo cancellable = inPreBind("cancellable", reason -> true);
    PodInfo marked = inPreBind("marked", reason -> false);

    bench.open(request(PLAN_EVICTION, winner, cancellable, marked));

    assertThat(bench.writes.requests()).containsExactly("evict default/marked");
  }

  /** Returns a pod that the scheduler has assumed on the node, and that has no node in the cluster. */
  private PodInfo inPreBind(String name, PodInPreBind phase) {
    bench.handle.cache().pods(pod(name).on("n1"));
    bench.handle.objects(ResourceKind.PODS).add(pod(name).obj());
    bench.handle.preBinding(name, phase);
    return pod(name).on("n1").info();
  }

  @Test
  void aPlanRepeatsAThrottledEvictionAfterThePauseThatTheServerNames() {
    bench.writes.next(new EvictionOutcome.Throttled(Duration.ofSeconds(7)));

    bench.open(request(PLAN_EVICTION, winner, first, last));
    bench.pass(6);
    assertThat(bench.writes.requests()).containsExactly("evict default/first");

    bench.pass(1);
    assertThat(bench.writes.requests()).containsExactly("evict default/first", "evict default/first", "evict default/last");
  }
}
