package io.berth.services.internal.room;

import static io.berth.framework.disruption.EvictionCause.PLAN_MOVE;
import static io.berth.framework.disruption.EvictionCause.PREEMPTION;
import static io.berth.framework.disruption.EvictionCause.RECLAIM;
import static io.berth.services.internal.room.RoomBench.request;
import static io.berth.testkit.BerthAssertions.assertThat;
import static io.berth.testkit.Fixtures.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.PreemptionEligibility;
import io.berth.framework.disruption.Reservation;
import io.berth.framework.disruption.Reservation.State;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.model.PodInfo;
import org.junit.jupiter.api.Test;

/** The states of a request for room, and the cases in which it is given up. */
class ReservationStatesTest {
  private final RoomBench bench = new RoomBench();
  private final PodInfo victim = bench.running(pod("victim"));
  private final PodInfo winner = bench.pending(pod("winner"));

  private Reservation reclaim() {
    return bench.open(request(RECLAIM, winner, victim));
  }

  @Test
  void roomIsHeldFromTheEvictionUntilTheWinnerIsBound() {
    bench.writes.hold();
    Reservation reservation = reclaim();
    assertThat(reservation.state()).isEqualTo(State.EVICTING);
    assertThat(bench.handle.nominator().nominatedNode("winner")).isEqualTo("n1");

    bench.writes.releaseAll();
    bench.terminate(victim);
    assertThat(reservation.state()).isEqualTo(State.RELEASING);
    assertThat(reservation.awaited()).containsExactly("pod default/victim");

    bench.remove(victim);
    assertThat(reservation.state()).isEqualTo(State.FREE);
    assertThat(bench.room.placementsOn("n1")).extracting(placement -> placement.pod().name()).containsExactly("winner");

    bench.bind(winner);
    assertThat(reservation.state()).isEqualTo(State.BOUND);
    assertThat(bench.room.placementsOn("n1")).isEmpty();
  }

  @Test
  void aReclaimGivesUpRoomThatItsWinnerHasNotTakenForThirtySeconds() {
    Reservation reservation = reclaim();
    bench.remove(victim);

    bench.pass(29);
    assertThat(reservation.state()).isEqualTo(State.FREE);

    bench.pass(1);
    assertThat(reservation.state()).isEqualTo(State.ABANDONED);
    assertThat(bench.handle.nominator().nominatedNode("winner")).isNull();
  }

  @Test
  void aReclaimGivesUpIfItsVictimHasNotBegunToTerminateAfterThirtySeconds() {
    Reservation reservation = reclaim();

    bench.pass(29);
    assertThat(bench.room.isLeaving(victim)).isTrue();

    bench.pass(1);
    assertThat(reservation.state()).isEqualTo(State.ABANDONED);
    assertThat(bench.room.isLeaving(victim)).isFalse();
  }

  @Test
  void aVictimThatOverrunsItsGracePeriodByThirtySecondsCountsAsStaying() {
    reclaim();
    bench.terminate(victim);

    bench.pass(59);
    assertThat(bench.room.leavingPods()).extracting(PodInfo::name).containsExactly("victim");

    bench.pass(1);
    assertThat(bench.room.leavingPods()).isEmpty();
  }

  @Test
  void aRequestEndsWhenItsWinnerIsDeleted() {
    Reservation reservation = reclaim();

    bench.remove(winner);

    assertThat(reservation.state()).isEqualTo(State.ABANDONED);
    assertThat(bench.room.reservations()).isEmpty();
  }

  @Test
  void aGangLosesAllItsRoomWithOneMembersAndIsTriedAgainAfterFiveSeconds() {
    PodInfo sibling = bench.pending(pod("sibling"));
    Reservation reservation = bench.open(request(RECLAIM, winner, victim).place(sibling, "n1").allOrNothing(true));

    bench.remove(sibling);
    assertThat(reservation.state()).isEqualTo(State.ABANDONED);
    assertThat(bench.handle.activated()).isEmpty();

    bench.pass(5);
    assertThat(bench.handle.activated()).contains(winner);
  }

  @Test
  void aPreemptorGivesUpWhenItLosesItsNomination() {
    bench.preempt(winner, victim);
    bench.terminate(victim);
    Reservation reservation = requireNonNull(bench.room.reservationOf(winner));

    bench.handle.nominator().deleteNominatedPodIfExists(winner);
    bench.room.attemptFailed(winner);
    bench.pass(0);

    assertThat(reservation.state()).isEqualTo(State.ABANDONED);
  }

  @Test
  void aPlanHandsTheRoomOfAStandInToTheReplacement() {
    PodInfo standIn = pod("stand-in").info();
    Reservation reservation = bench.open(RoomRequest.builder("Test", PLAN_MOVE).placeStandIn(standIn, "n1").evict(victim, "moves"));

    reservation.handOver(standIn, winner, false);

    assertThat(bench.room.reservationOf(standIn)).isNull();
    assertThat(bench.room.reservationOf(winner)).isSameAs(reservation);
  }

  @Test
  void aWinnerGetsNoSecondRoom() {
    reclaim();

    assertThat(bench.refusal(request(RECLAIM, winner)).status()).hasReasons("room is already held for pod default/winner");
    assertThat(bench.room.victimRules(PREEMPTION, winner).mayPreempt()).isInstanceOf(PreemptionEligibility.NotEligible.class);
  }
}
