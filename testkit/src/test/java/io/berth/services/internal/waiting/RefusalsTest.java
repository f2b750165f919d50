package io.berth.services.internal.waiting;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeHandle;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The record of why a pod waits, and the message that it makes. */
class RefusalsTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final Refusal FULL = refusal(RefusalKind.CLUSTER_FULL, "", "The suitable nodes are in use.");
  private static final Refusal ABOVE_SHARE = refusal(RefusalKind.ABOVE_SHARE, "vision", "Queue vision has its share.");
  private static final Refusal PROTECTED = refusal(RefusalKind.VICTIMS_PROTECTED, "reclaimMinRuntime", "Victims are too young.");
  private static final Refusal TURN = refusal(RefusalKind.OWN_TURN, "n1", "It is next.").withClause("room is held on n1");

  private final PodInfo pod = pod("p").info();
  private final Refusals refusals = new Refusals(known -> known.nodeName().isEmpty(), new FakeHandle().podGroups());

  private static Refusal refusal(RefusalKind kind, String subject, String text) {
    return Refusal.of(kind, subject, WaitText.of(text));
  }

  private List<RefusalKind> kinds() {
    return refusals.reasonOf(pod).entries().stream().map(entry -> entry.refusal().kind()).toList();
  }

  @Test
  void aMessageHasTheDecidingCauseThenTheTextOfTheCycleThenTheClausesOfTheRemedies() {
    refusals.record(pod, Remedy.PLACEMENT, FULL);
    refusals.record(pod, Remedy.PLAN, refusal(RefusalKind.NO_PLAN, "", "").withClause("no move helps"));
    refusals.record(pod, Remedy.RECLAIM, ABOVE_SHARE.withClause("above its share"));

    assertThat(refusals.reasonOf(pod).message("0/2 nodes are available.", false, false))
        .isEqualTo(
            "The job does not fit now. Queue vision has its share. Details: 0/2 nodes are available."
                + " reclaim: above its share, plan: no move helps");
    assertThat(refusals.reasonOf(pod).fields()).containsEntry("kind", "AboveShare");
  }

  @Test
  void aSearchThatHasFoundNothingDoesNotOpenTheMessage() {
    refusals.record(pod, Remedy.RECLAIM, refusal(RefusalKind.NO_VICTIMS, "", "No eviction helps."));

    assertThat(refusals.reasonOf(pod).message("0/2 nodes are available.", false, false)).isEqualTo("0/2 nodes are available.");
  }

  @Test
  void aPodThatFitsNoNodeIsNotSaidToBeAboveItsShare() {
    refusals.record(pod, Remedy.RECLAIM, ABOVE_SHARE);
    refusals.record(pod, Remedy.PLACEMENT, refusal(RefusalKind.NO_SUITABLE_NODE, "", "No node is large enough."));

    assertThat(kinds()).containsExactly(RefusalKind.NO_SUITABLE_NODE);
  }

  @Test
  void ofAProtectionAndATurnTheOneThatEndsFirstDecides() {
    refusals.record(pod, Remedy.BACKFILL, TURN.endingAt(NOON));

    refusals.record(pod, Remedy.RECLAIM, PROTECTED.endingAt(NOON.minusSeconds(60)));
    assertThat(kinds()).containsExactly(RefusalKind.VICTIMS_PROTECTED, RefusalKind.OWN_TURN);
    assertThat(refusals.reasonOf(pod).message("", false, false)).doesNotContain("it can start by");

    refusals.record(pod, Remedy.RECLAIM, PROTECTED.endingAt(NOON.plusSeconds(60)));
    assertThat(kinds()).containsExactly(RefusalKind.OWN_TURN, RefusalKind.VICTIMS_PROTECTED);
    assertThat(refusals.reasonOf(pod).message("", false, false)).endsWith("it can start by 2026-01-01T12:00:00Z");
  }

  @Test
  void whileARemedyIsAskedAgainOnlyUsersSeeItsLastAnswer() {
    refusals.record(pod, Remedy.RECLAIM, ABOVE_SHARE);

    refusals.ask(pod, Remedy.RECLAIM);

    assertThat(refusals.awaitsAnswer(pod)).isTrue();
    assertThat(refusals.answer(pod, Remedy.RECLAIM)).isNull();
    assertThat(refusals.reasonOf(pod).deciding()).contains(ABOVE_SHARE);
  }

  @Test
  void listenersAreCalledForANewCauseOrAWithdrawalButNotForNewWords() {
    List<Optional<Refusal>> calls = new ArrayList<>();
    refusals.addListener((changed, refusal) -> calls.add(Optional.ofNullable(refusal)));

    refusals.record(pod, Remedy.RECLAIM, ABOVE_SHARE);
    refusals.record(pod, Remedy.RECLAIM, ABOVE_SHARE.withClause("other words"));
    refusals.withdraw(pod, Remedy.RECLAIM);

    assertThat(calls).containsExactly(Optional.of(ABOVE_SHARE), Optional.empty());
  }

  @Test
  void theAnswersToAPodAreDroppedWhenItGetsANode() {
    refusals.record(pod, Remedy.PLACEMENT, FULL);

    refusals.podChanged(pod.withNodeName("n1"));

    assertThat(kinds()).isEmpty();
  }
}
