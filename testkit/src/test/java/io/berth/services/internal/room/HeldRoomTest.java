package io.berth.services.internal.room;

import static io.berth.framework.disruption.EvictionCause.RECLAIM;
import static io.berth.services.internal.room.RoomBench.request;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order of precedence between a pod and held room. */
class HeldRoomTest {
  private static final int SYSTEM_CRITICAL = 2_000_000_000;

  private final RoomBench bench = new RoomBench();
  private final RoomPrecedence precedence = bench.room.precedence();

  private static PodInfo newPod(int priority) {
    return pod("new").priority(priority).info();
  }

  private PodInfo preemptor(int priority, int priorityOfVictim) {
    PodInfo preemptor = bench.pending(pod("preemptor").priority(priority));
    bench.preempt(preemptor, bench.running(pod("preempted").priority(priorityOfVictim)));
    return preemptor;
  }

  private PodInfo winnerOfReclaim() {
    PodInfo winner = bench.pending(pod("reclaimer"));
    bench.open(request(RECLAIM, winner, bench.running(pod("reclaimed"))));
    return winner;
  }

  private List<String> winnersThatKeepOut(PodInfo pod) {
    return names(precedence.requestsOn("n1", pod, false));
  }

  private static List<String> names(List<RoomHold> holds) {
    return holds.stream().map(hold -> hold.arriving().get(0).pod().name()).toList();
  }

  @Test
  void aReclaimHoldsItsRoomAgainstAllButSystemCriticalPods() {
    winnerOfReclaim();

    assertThat(winnersThatKeepOut(newPod(SYSTEM_CRITICAL - 1))).containsExactly("reclaimer");
    assertThat(winnersThatKeepOut(newPod(SYSTEM_CRITICAL))).isEmpty();
  }

  @Test
  void theWinnersOfOneRequestDoNotKeepEachOtherOut() {
    PodInfo member = bench.pending(pod("member"));

    bench.open(request(RECLAIM, member).place(bench.pending(pod("sibling")), "n1"));

    assertThat(winnersThatKeepOut(member)).isEmpty();
  }

  @Test
  void aPreemptorYieldsToAHigherPriorityButNotToItsSearchForAReclaim() {
    PodInfo preemptor = preemptor(10, 1);

    assertThat(bench.room.isHeldAgainst(preemptor, newPod(10))).isTrue();
    assertThat(bench.room.isHeldAgainst(preemptor, newPod(11))).isFalse();
    assertThat(names(precedence.requestsOn("n1", newPod(11), true))).containsExactly("preemptor");
  }

  @Test
  void aPreemptorHoldsItsRoomUpToThePriorityOfItsVictims() {
    preemptor(10, 50);

    assertThat(winnersThatKeepOut(newPod(50))).containsExactly("preemptor");
    assertThat(winnersThatKeepOut(newPod(51))).isEmpty();
  }

  @Test
  void anEarlierPreemptorGoesBeforeAReclaimAndANewPodGetsNeitherRoom() {
    PodInfo preemptor = preemptor(10, 1);
    PodInfo reclaimer = winnerOfReclaim();

    assertThat(winnersThatKeepOut(preemptor)).isEmpty();
    assertThat(winnersThatKeepOut(reclaimer)).containsExactly("preemptor");
    assertThat(winnersThatKeepOut(newPod(1000))).containsExactly("preemptor", "reclaimer");
  }

  @Test
  void aLaterPreemptorLeavesTheRoomOfAReclaimAlone() {
    winnerOfReclaim();

    assertThat(winnersThatKeepOut(preemptor(10, 1))).containsExactly("reclaimer");
  }

  @Test
  void aPodThatWasKeptOutIsRetriedWhenTheRoomIsGivenUp() {
    PodInfo winner = winnerOfReclaim();
    PodInfo keptOut = newPod(0);
    precedence.requestsOn("n1", keptOut, false).forEach(hold -> hold.retryLater(keptOut));

    bench.remove(winner);

    assertThat(bench.handle.activated()).containsExactly(keptOut);
  }
}
