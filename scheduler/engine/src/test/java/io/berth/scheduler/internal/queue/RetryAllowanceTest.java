package io.berth.scheduler.internal.queue;

import static io.berth.scheduler.internal.queue.QueueHarness.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The periodic retries of a backlog of different pods that fit nowhere. */
class RetryAllowanceTest {
  private static final int BACKLOG = 400;
  private static final Duration PERIOD = Duration.ofMinutes(5);

  private final QueueHarness harness = QueueHarness.with(new Listening("Fit").to(QueueHarness.NODE_ADD));
  private final SchedulingQueue queue = harness.queue;

  private void failBacklog(Duration eachAttempt) {
    IntStream.range(0, BACKLOG).forEach(i -> queue.add(pod("old" + i)));
    failNext(BACKLOG, eachAttempt);
  }

  /** Returns the names of the pods that were tried. */
  private List<String> failNext(int attempts, Duration each) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < attempts; i++) {
      QueuedPod attempt = requireNonNull(queue.pop(), "nothing is ready");
      names.add(attempt.pod().name());
      queue.addUnschedulableIfNotPresent(attempt, attempt.pod(), Rejection.by("Fit"), attempt.uid());
      queue.cycleEnded();
      harness.time.advance(each);
    }
    harness.check();
    return names;
  }

  @Test
  void aNewPodIsTriedSoonAlthoughOnePassOverTheBacklogTakesLongerThanThePeriod() {
    Duration slow = PERIOD.dividedBy(BACKLOG / 2);
    queue.formClassesFrom(100);
    failBacklog(slow);
    failNext(2 * BACKLOG, slow);

    queue.add(pod("new"));

    assertThat(failNext(BACKLOG / 2, slow)).contains("new");
  }

  @Test
  void anIdleSchedulerRetriesTheWholeBacklogWhenItIsDue() {
    queue.formClassesFrom(100);
    failBacklog(Duration.ZERO);
    harness.time.advance(PERIOD);

    assertThat(failNext(BACKLOG, Duration.ZERO)).doesNotHaveDuplicates();
    assertThat(queue.hasReadyPod()).isFalse();
  }

  @Test
  void retriesGoOnWhileOtherPodsAreReady() {
    queue.formClassesFrom(100);
    failBacklog(Duration.ZERO);
    harness.time.advance(PERIOD);
    IntStream.range(0, 4 * BACKLOG).forEach(i -> queue.add(pod("new" + i)));

    assertThat(failNext(4 * BACKLOG, Duration.ZERO)).filteredOn(name -> name.startsWith("old")).hasSize(BACKLOG);
  }

  @Test
  void anEventWakesThePodsWhoseRetryIsPostponed() {
    queue.formClassesFrom(100);
    failBacklog(Duration.ZERO);
    harness.time.advance(PERIOD);
    assertThat(harness.names(QueuePlace.UNSCHEDULABLE)).isNotEmpty();

    harness.nodeAdded();

    assertThat(harness.names(QueuePlace.ACTIVE)).hasSize(BACKLOG);
  }

  @Test
  void thePlainQueueActivatesAllOverduePodsAtOnceAsUpstreamDoes() {
    failBacklog(Duration.ZERO);
    harness.time.advance(PERIOD);

    assertThat(harness.names(QueuePlace.ACTIVE)).hasSize(BACKLOG);
  }
}
