package io.berth.resize.admission;

import static io.berth.resize.admission.ResizePods.enacted;
import static io.berth.resize.admission.ResizePods.pending;
import static io.berth.resize.admission.ResizePods.resized;
import static io.berth.resize.admission.ResizePods.running;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.JobRules;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A queue with limit 10 holds 8, and its pods a and b each want to grow from 2 to 4. */
final class LiveResizeAdmissionTest {
  private static final KaiQueue QUEUE = KaiQueue.of("q", "").withLimit("cpu", 10_000);

  private final Pod a = running("a", "g", "2");
  private final Pod b = running("b", "g", "2");
  private Instant now = Instant.EPOCH;
  private LiveResizeAdmission admission =
      filled(LiveResizeAdmission.withLedger(EffectiveRequests.perContainer(), Duration.ofSeconds(30), () -> now));

  @Test
  void bestEffortDeniesTheSecondResizeOnceTheFirstIsObserved() {
    admission = filled(LiveResizeAdmission.bestEffort(EffectiveRequests.perContainer()));

    assertThat(admits(a, "4")).isTrue();
    admission.put(resized(a, "4"));
    assertThat(admits(b, "4")).isFalse();
  }

  @Test
  void bestEffortAdmitsBothConcurrentResizesAndThenOnlyDownsizes() {
    admission = filled(LiveResizeAdmission.bestEffort(EffectiveRequests.perContainer()));

    assertThat(List.of(admits(a, "4"), admits(b, "4"))).containsExactly(true, true);
    admission.put(resized(a, "4"));
    admission.put(resized(b, "4"));
    assertThat(admits(resized(a, "4"), "4001m")).isFalse();
    assertThat(admits(resized(a, "4"), "3")).isTrue();
  }

  @Test
  void strictModeDeniesBothConcurrentResizes() {
    admission.setPolicy(ResizePolicy.defaults().withBlockUpsizeOnBoundedQueues(true));

    assertThat(List.of(admits(a, "4"), admits(b, "4"))).containsExactly(false, false);
    assertThat(admission.reservations()).isZero();
  }

  @Test
  void theLedgerDeniesTheSecondConcurrentResizeUntilTheTimeout() {
    assertThat(admits(a, "4")).isTrue();
    now = now.plusSeconds(29);
    assertThat(admits(b, "4")).isFalse();
    now = now.plusSeconds(1);
    assertThat(admits(b, "4")).isTrue();
  }

  @Test
  void aDryRunSeesReservationsAndMakesNone() {
    assertThat(admission.review(b, resized(b, "4"), true).allowed()).isTrue();
    assertThat(admission.reservations()).isZero();
    assertThat(admits(a, "4")).isTrue();
    assertThat(admission.review(b, resized(b, "4"), true).allowed()).isFalse();
  }

  @Test
  void repeatedAndObservedResizesAreCountedOnce() {
    assertThat(List.of(admits(a, "3"), admits(a, "3"), admits(a, "3"))).containsOnly(true);
    admission.put(resized(a, "3"));

    assertThat(admission.reservations()).isZero();
    assertThat(admits(b, "3")).isTrue();
  }

  @Test
  void unobservedGrowthOfThePodItselfCounts() {
    assertThat(admits(a, "4")).isTrue();
    assertThat(admits(resized(a, "4"), "5")).isFalse();
  }

  @Test
  void aLaterVersionWithoutTheResizeOrADeletionEndsTheReservation() {
    assertThat(admits(a, "4")).isTrue();
    admission.put(a);
    assertThat(admits(b, "4")).isFalse();
    admission.put(enacted(a));
    assertThat(admits(b, "4")).isTrue();
    admission.remove(b);
    assertThat(admission.reservations()).isZero();
  }

  @Test
  void growthHiddenByAStaleInfeasibleConditionStaysReserved() {
    Pod infeasible = pending(resized(a, "99"), "Infeasible");
    admission.put(infeasible);

    assertThat(admits(infeasible, "4")).isTrue();
    admission.put(resized(infeasible, "4"));
    assertThat(admits(b, "4")).isFalse();
  }

  @Test
  void aReservationFollowsItsPodGroupToAnotherQueue() {
    assertThat(admits(a, "4")).isTrue();
    admission.put(KaiQueue.of("r", "").withLimit("cpu", 10_000));
    admission.put(KaiPodGroup.of("ns", "g", "r"));

    assertThat(admits(b, "4")).isFalse();
  }

  @Test
  void queueStatusCountsOnlyBeforeTheFirstSync() {
    admission = LiveResizeAdmission.bestEffort(EffectiveRequests.perContainer());
    admission.put(QUEUE.withStatus(new KaiQueue.Status(Map.of("cpu", new Quantity("9")), null, null, null, null)));
    admission.put(KaiPodGroup.of("ns", "g", "q"));
    admission.put(a);

    assertThat(admits(a, "4")).isFalse();
    admission.podsSynced();
    assertThat(admits(a, "4")).isTrue();
  }

  @Test
  void aPodThatNeitherTheStatusNorTheAccountingCountsGetsAWarning() {
    admission = LiveResizeAdmission.bestEffort(EffectiveRequests.perContainer());
    List.of(QUEUE, KaiPodGroup.of("ns", "g", "q"), a).forEach(admission::put);
    assertThat(admission.review(a, resized(a, "4"), false).warnings()).singleElement().asString().contains("has not seen all pods yet");

    Map<String, Quantity> allocated = Map.of("cpu", new Quantity("2"), "memory", new Quantity("1Ti"));
    admission.put(QUEUE.withStatus(new KaiQueue.Status(allocated, null, null, null, null)));
    assertThat(admission.review(a, resized(a, "4"), false).warnings()).isEmpty();

    admission.podsSynced();
    assertThat(admission.review(a, resized(a, "4"), false).warnings()).isEmpty();
    assertThat(admission.review(b, resized(b, "4"), false).warnings()).singleElement().asString()
        .contains("pod ns/b is not counted", "has not seen the pod running yet").doesNotContain("accounting");
  }

  private LiveResizeAdmission filled(LiveResizeAdmission empty) {
    List.of(QUEUE, KaiPodGroup.of("ns", "g", "q"), a, b, running("rest", "g", "4")).forEach(empty::put);
    empty.podsSynced();
    return empty;
  }

  private boolean admits(Pod pod, String cpu) {
    return admission.review(pod, resized(pod, cpu), false).allowed();
  }

  @Test
  void aDeletedPodLeavesItsRoomToOthers() {
    admission.remove(b);

    assertThat(admits(a, "6")).isTrue();
  }

  @Test
  void onlyGrowthIsReservedAndOnlyUntilTheTimeout() {
    assertThat(List.of(admits(a, "3"), admits(b, "1"))).containsOnly(true);
    assertThat(admission.reservations()).isEqualTo(1);

    now = now.plusSeconds(30);

    assertThat(admission.reservations()).isZero();
  }

  @Test
  void aRepeatedReviewDoesNotKeepTheReservationOfAnotherPodBeyondItsTimeout() {
    assertThat(List.of(admits(a, "3"), admits(b, "3"))).containsOnly(true);
    now = now.plusSeconds(20);
    assertThat(admits(a, "3")).isTrue();

    now = now.plusSeconds(10);

    assertThat(admits(a, "4")).isTrue();
  }

  @Test
  void aReservationCoversAllGrowthThatTheAccountingHasNotSeen() {
    assertThat(admits(resized(a, "3"), "4")).isTrue(); // the growth from 2 to 3 was not observed

    assertThat(admits(b, "3")).isFalse();
  }

  @Test
  void aChangedQueueDoesNotCountAReservationTwice() {
    assertThat(admits(a, "3")).isTrue();

    admission.put(QUEUE);

    assertThat(admits(b, "3")).isTrue();
  }

  @Test
  void aReservationFollowsAPodGroupThatIsChangedUnderTheLock() {
    assertThat(admits(a, "3")).isTrue();

    admission.write(accounting -> List.of(KaiQueue.of("r", "").withLimit("cpu", 9_000), KaiPodGroup.of("ns", "g", "r"))
        .forEach(object -> accounting.put(object, EffectiveRequests.perContainer())));

    assertThat(admits(b, "3")).isFalse();
  }

  @Test
  void theRulesOfTheSchedulerDecideWhichLabelNamesAQueue() {
    admission = LiveResizeAdmission.bestEffort(EffectiveRequests.perContainer());
    admission.setRules(JobRules.of("team", "", false));
    filled(admission);
    Pod labelled = running("c", "g", "2").edit().editMetadata().withAnnotations(Map.of()).addToLabels("team", "q").endMetadata().build();

    admission.put(labelled);

    assertThat(admits(labelled, "3")).isFalse();
  }

  @Test
  void aNominatedPodKeepsItsPartOfAnAncestorsQuotaUntilItLosesItsNomination() {
    admission.setRules(JobRules.defaults().withResizesCountNominatedPods(true).withNodePoolLabel("pool").withExtraResources(List.of()));
    List.of(KaiQueue.of("top", "").withQuota("cpu", 5000), KaiQueue.of("left", "top").withQuota("cpu", -1),
        KaiQueue.of("right", "top").withQuota("cpu", -1)).forEach(admission::put);
    List.of("left", "right").forEach(queue -> admission.put(KaiPodGroup.of("ns", queue, queue).withPreemptibility("non-preemptible")));
    Pod web = running("web", "left", "2");
    Pod pending = running("next", "right", "2").edit().editSpec().withNodeName(null).endSpec().build();
    admission.put(web);

    admission.put(pending.edit().editStatus().withNominatedNodeName("n1").endStatus().build());
    assertThat(List.of(admits(web, "4"), admits(web, "3"))).containsExactly(false, true);
    admission.put(pending);
    assertThat(admits(web, "5")).isTrue();
  }
}
