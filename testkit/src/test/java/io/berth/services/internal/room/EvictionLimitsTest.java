package io.berth.services.internal.room;

import static io.berth.framework.disruption.EvictionCause.PLAN_EVICTION;
import static io.berth.framework.disruption.EvictionCause.PREEMPTION;
import static io.berth.framework.disruption.EvictionCause.RECLAIM;
import static io.berth.services.internal.room.RoomBench.request;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.VictimEligibility;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.EvictionLimits;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.disruption.VictimRules;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.state.MemoryStorage;
import io.berth.services.internal.state.StateStorage;
import io.berth.services.internal.state.StoredState;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The brake, an operator's limits and the rules of plugins, each of which refuses a request. */
class EvictionLimitsTest {
  private RoomBench bench = new RoomBench();
  private int pods;

  private PodInfo replica() {
    return bench.running(pod("web-" + pods++).ownerReference("apps/v1", "ReplicaSet", "web"));
  }

  private RoomRequest.Builder against(EvictionCause cause, PodInfo... victims) {
    return request(cause, bench.pending(pod("winner-" + pods++)), victims);
  }

  /** Evicts replicas, one after the other, for winners that never take their room. */
  private void reclaimInVain(int rounds) {
    for (int i = 0; i < rounds; i++) {
      PodInfo victim = replica();
      bench.open(against(RECLAIM, victim));
      bench.remove(victim);
      bench.pass(30);
    }
  }

  private boolean mayEvictReplica(EvictionCause cause) {
    VictimRules rules = bench.room.victimRules(cause, pod("next").info());
    return rules.mayEvict(replica(), bench.handle.cache().node("n1")) instanceof PreemptionEligibility.Eligible;
  }

  @Test
  void threeReclaimsInVainStopReclaimsAndPlansButNotPreemption() {
    reclaimInVain(2);
    assertThat(mayEvictReplica(RECLAIM)).isTrue();

    reclaimInVain(1);

    assertThat(mayEvictReplica(RECLAIM)).isFalse();
    assertThat(bench.room.refusalsToMove(replica(), bench.handle.cache().node("n1"))).isNotEmpty();
    assertThat(mayEvictReplica(PREEMPTION)).isTrue();
    assertThat(bench.handle.recordedEvents().events()).anyMatch(event -> event.said().reason().equals("EvictionsStopped"));
  }

  @Test
  void theGaugeOfTheBrakeCountsAWorkloadOnlyWhileItHasPods() {
    PodInfo last = replica();
    reclaimInVain(3);
    bench.pass(120);
    assertThat(bench.handle.recordedMetrics().value("berth_eviction_braked_workloads")).isOne();

    bench.remove(last);
    bench.pass(60);
    assertThat(bench.handle.recordedMetrics().value("berth_eviction_braked_workloads")).isZero();

    assertThat(mayEvictReplica(RECLAIM)).isFalse();
    bench.pass(60);
    assertThat(bench.handle.recordedMetrics().value("berth_eviction_braked_workloads")).isOne();
  }

  @Test
  void theGaugeOfStoppedWinnersFallsWhenTheirJobIsDeleted() {
    PodInfo winner = replica();
    RoomTracker.of(bench.handle).winnerBrake.inVain(winner, bench.handle.time().now(), "its binding is refused", true);
    bench.pass(600);
    assertThat(bench.handle.recordedMetrics().value("berth_eviction_stopped_winners")).isOne();

    bench.remove(winner);
    bench.pass(60);

    assertThat(bench.handle.recordedMetrics().value("berth_eviction_stopped_winners")).isZero();
  }

  @Test
  void thePauseOfTheBrakeIsTenMinutesAndThenDoubles() {
    for (int minutes : List.of(10, 20)) {
      reclaimInVain(3);

      bench.pass(minutes * 60L - 1);
      assertThat(mayEvictReplica(RECLAIM)).as("just before %s minutes", minutes).isFalse();

      bench.pass(1);
      assertThat(mayEvictReplica(RECLAIM)).as("after %s minutes", minutes).isTrue();
    }
  }

  private void restartWith(StateStorage storage) {
    Duration elapsed = Duration.between(FakeTimers.START, bench.handle.time().now());
    bench = new RoomBench();
    bench.handle.time().advance(elapsed);
    StoredState state = SchedulerServices.of(bench.handle).storedState;
    state.enable();
    state.keepIn(storage);
    state.read(state::restore);
    bench.pass(1);
  }

  @Tag("slow")
  @Test
  void theRoundsAndThePauseOfTheBrakeOutlastRestarts() {
    var storage = new MemoryStorage();
    restartWith(storage);
    for (int round = 0; round < 3; round++) {
      reclaimInVain(1);
      restartWith(storage);
    }

    bench.pass(598);
    assertThat(mayEvictReplica(RECLAIM)).isFalse();
    bench.pass(1);
    assertThat(mayEvictReplica(RECLAIM)).isTrue();
  }

  @Test
  void aRequestWaitsIfItWouldExceedTheEvictionsOfAMinute() {
    var twoPerMinute = new EvictionLimits(2, false);
    bench.open(against(RECLAIM, replica()).limits(twoPerMinute));

    RoomService.Opening.Refused waiting = bench.refusal(against(PLAN_EVICTION, replica(), replica()).limits(twoPerMinute));
    RoomService.Opening.Refused tooLarge = bench.refusal(against(RECLAIM, replica(), replica(), replica()).limits(twoPerMinute));

    assertThat(waiting.retryAt()).isEqualTo(FakeTimers.START.plusSeconds(60));
    assertThat(tooLarge.retryAt()).isNull();
  }

  @Test
  void aRequestThatIsOnlyReportedNamesItsVictimAndEvictsNothing() {
    bench.refusal(against(RECLAIM, replica()).limits(new EvictionLimits(0, true)));
    bench.pass(60);

    assertThat(bench.writes.requests()).isEmpty();
    assertThat(bench.handle.recordedEvents().events())
        .anyMatch(event -> event.said().reason().equals("WouldEvict") && event.toString().contains("default/web-0"));
  }

  private record Rule(String name, VictimEligibility victims) implements PreemptionExtensions {
    @Override
    public VictimEligibility victimsOf(PodInfo preemptor) {
      return victims;
    }
  }

  @Test
  void aRequestWithAVictimThatAPluginProtectsIsRefusedWithItsReason() {
    bench.handle.running(new Rule("Protection", (winner, victim, node) -> PreemptionEligibility.notEligible("it is a database")));

    assertThat(bench.refusal(against(RECLAIM, replica())).status()).hasReasons("pod default/web-0 may not be evicted: it is a database");
  }

  @Test
  void aRuleThatThrowsIsARefusalThatNamesItsPlugin() {
    bench.handle.running(new Rule("Tiers", (winner, victim, node) -> {
      throw new IllegalStateException("no tier");
    }));

    assertThat(bench.refusal(against(RECLAIM, replica())).status()).hasReasonContaining("plugin Tiers failed");
  }
}
