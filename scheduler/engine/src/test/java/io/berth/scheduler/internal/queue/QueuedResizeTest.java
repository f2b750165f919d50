package io.berth.scheduler.internal.queue;

import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.NominationLoss;
import io.berth.framework.model.PodInfo;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("resize")
final class QueuedResizeTest {
  private static final PodInfo RESIZED = pod("p").uid("p").on("n").condition("PodResizePending", "True", "Deferred").info();

  private final QueueHarness harness = QueueHarness.with(new Listening("Fit"));
  private final SchedulingQueue queue = harness.queue;

  @Test
  void aResizeThatArrivesDuringThePodsPlacementIsQueuedAfterwards() {
    queue.add(pod("p").uid("p").info());
    queue.delete(harness.pop("p").pod(), NominationLoss.BOUND);
    queue.add(RESIZED);
    queue.done("p");

    assertThat(harness.pop("p").pod()).isSameAs(RESIZED);
  }

  @Test
  void anUpdateDuringTheEvaluationCausesAnotherUnlessTheResizeIsOver() {
    queue.add(RESIZED);
    queue.update(harness.pop("p").pod(), RESIZED, List.of(QueueEvents.TARGET_POD_UPDATE));
    queue.done("p");
    assertThat(harness.place("p")).isEqualTo(QueuePlace.ACTIVE);

    queue.update(harness.pop("p").pod(), RESIZED, List.of(QueueEvents.TARGET_POD_UPDATE));
    queue.delete(RESIZED, NominationLoss.BOUND);
    queue.done("p");
    assertThat(queue.view().entries()).isEmpty();
  }

  @Test
  void aResizeIsCountedInNoPlace() {
    List<Runnable> steps = List.of(
        () -> queue.add(RESIZED),
        () -> harness.fail(harness.pop("p"), "Fit"),
        () -> queue.moveAllToActiveOrBackoffQueue(QueueEvents.FORCE_ACTIVATE, null, null, null),
        () -> harness.pop("p"),
        () -> queue.done("p"));
    for (Runnable step : steps) {
      step.run();
      assertThat(QueuePlace.values()).extracting(place -> queue.view().count(place)).containsOnly(0);
    }
  }
}
