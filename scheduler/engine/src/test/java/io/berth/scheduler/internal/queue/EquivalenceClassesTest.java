package io.berth.scheduler.internal.queue;

import io.berth.framework.event.QueueingHint;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import static io.berth.scheduler.internal.queue.QueueHarness.pod;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class EquivalenceClassesTest {
  private static final int MANY = 200;
  private static final String FIT = "Fit";

  private int hints;
  private final QueueHarness harness = QueueHarness.with(new Listening(FIT).to(QueueHarness.NODE_ADD, (pod, before, after) -> {
    hints++;
    return QueueingHint.QUEUE;
  }));
  private final SchedulingQueue queue = harness.queue;

  /** Lets pods p0, p1 and so on fail once. Even and odd pods have signatures of their own, unless there is one shape only. */
  private void backlog(int shapes) {
    queue.formClassesFrom(MANY / 2);
    IntStream.range(0, MANY).forEach(i -> queue.add(pod("p" + i)));
    IntStream.range(0, MANY).forEach(i -> fail("p" + i, i % shapes, Duration.ZERO));
    harness.time.advance(Duration.ofSeconds(20));
    harness.check();
  }

  private void fail(String name, Object signature, Duration takes) {
    QueuedPod attempt = harness.pop(name);
    harness.time.advance(takes);
    queue.addUnschedulableIfNotPresent(attempt, attempt.pod(), Rejection.by(FIT), signature);
    queue.cycleEnded();
  }

  private void place(String name) {
    QueuedPod attempt = harness.pop(name);
    queue.cycleEnded();
    queue.done(attempt.uid());
    harness.check();
  }

  @Test
  void anEventAsksTheHintOfOnePodOfEachShape() {
    backlog(2);
    harness.nodeAdded();
    assertThat(hints).isEqualTo(2);
    assertThat(harness.names(QueuePlace.ACTIVE)).containsExactly("p0", "p1");
  }

  @Test
  void shapesTakeTurnsInTheOrderOfTheirPods() {
    backlog(2);
    harness.nodeAdded();
    place("p0");
    fail("p1", 1, Duration.ofMillis(1));
    fail("p2", 0, Duration.ofMillis(1));
    assertThat(queue.hasReadyPod()).isFalse();
    harness.time.advance(Duration.ofSeconds(20));
    harness.nodeAdded();
    IntStream.range(1, 10).forEach(i -> place("p" + i));
  }

  @Test
  void aFollowerHasTheBackoffThatItsOwnAttemptsWouldHaveGivenIt() {
    backlog(1);
    for (int i = 0; i < 2; i++) {
      harness.nodeAdded();
      fail("p0", 0, Duration.ZERO);
    }
    harness.nodeAdded();
    QueueEntry leader = requireNonNull(queue.view().findByKey("default/p0"));
    place("p0");
    QueueEntry next = requireNonNull(queue.view().findByKey("default/p1"));
    assertThat(next.place()).isEqualTo(QueuePlace.BACKOFF);
    assertThat(next.retryAt()).isEqualTo(leader.retryAt());
    assertThat(next.attempts()).isEqualTo(1);
  }

  @Test
  void aLeaderThatFailsInAnotherWayHandsOverToTheNextPod() {
    backlog(1);
    harness.nodeAdded();
    fail("p0", "other", Duration.ZERO);
    assertThat(harness.names(QueuePlace.ACTIVE)).containsExactly("p1");
  }

  @Test
  void activatingTheLeaderReachesItsFollowers() {
    backlog(1);
    queue.activate(List.of(pod("p0")));
    place("p0");
    place("p1");
  }

  @Test
  void aFollowerWhoseKeyChangesIsRetriedByItself() {
    backlog(1);
    queue.keysChanged(List.of(pod("p7").uid()));
    harness.nodeAdded();
    assertThat(harness.names(QueuePlace.ACTIVE)).containsExactly("p0", "p7");
  }

  @Test
  void aGangSkipsItsBackoffOnlyWhileItsFollowersWouldStillBeWaitingForTheirTurn() {
    queue.classifyBy(pod -> new Role.Member(false));
    backlog(1);
    harness.nodeAdded();
    fail("p0", 0, Duration.ofMillis(1));
    harness.nodeAdded();
    queue.roomMayHaveGrown();
    fail("p0", 0, Duration.ZERO);
    harness.time.advance(Duration.ofMillis(MANY));
    harness.nodeAdded();
    queue.roomMayHaveGrown();
    assertThat(harness.names(QueuePlace.BACKOFF)).containsExactly("p0");
  }
}
