package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.profile;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.cluster.WriteOutcome;
import io.berth.scheduler.fake.FakeCluster;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.state.StateStorage;
import io.berth.testkit.FakeTimers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When {@code close()} waits for the last write of the stored state. The storage answers when the test says so. */
final class LastWriteTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final CompletableFuture<Void> firstWrite = new CompletableFuture<>();
  private final CompletableFuture<WriteOutcome<byte[]>> answer = new CompletableFuture<>();

  private final class SlowStorage implements StateStorage {
    @Override
    public CompletionStage<WriteOutcome<byte[]>> read() {
      return completedFuture(new WriteOutcome.Done<>(new byte[0]));
    }

    @Override
    public CompletionStage<WriteOutcome<byte[]>> write(byte[] bytes) {
      firstWrite.complete(null);
      return answer;
    }
  }

  private SchedulerBuilder withState() {
    SchedulerBuilder builder = withoutState();
    builder.stateStorage = writes -> new SlowStorage();
    return builder;
  }

  private static SchedulerBuilder withoutState() {
    return Scheduler.builder().cluster(new FakeCluster()).profile(profile("default-scheduler").enable("Stateful", handle -> {
      SchedulerServices.of(handle).storedState.enable();
      return () -> "Stateful";
    }).build());
  }

  private Scheduler leader() {
    Scheduler scheduler = withState().build();
    scheduler.start();
    assertThat(firstWrite).succeedsWithin(PATIENCE);
    return scheduler;
  }

  private void answerWrites() {
    answer.complete(new WriteOutcome.Done<>(new byte[0]));
  }

  @Test
  void closeReturnsAfterTheLastWrite() {
    Scheduler scheduler = leader();
    answerWrites();

    scheduler.close();

    assertThat(scheduler.closed()).isCompleted();
  }

  @Tag("slow")
  @Test
  void closeGivesUpAfterTwoSecondsAndNoEarlierOnAnInterruptedThread() {
    Scheduler scheduler = leader();
    long begun = System.nanoTime();

    Thread.currentThread().interrupt();
    scheduler.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isBetween(Duration.ofSeconds(2), PATIENCE);
    assertThat(scheduler.closed()).isNotDone();
    answerWrites();
    assertThat(scheduler.closed()).succeedsWithin(PATIENCE);
  }

  @Test
  void closeDoesNotWaitOnTheSchedulersThread() {
    try (Scheduler scheduler = leader()) {
      answerWrites();

      assertThat(scheduler.engine().canAwaitLastWrite()).isTrue();
      assertThat(scheduler.call(scheduler.engine()::canAwaitLastWrite)).succeedsWithin(PATIENCE).isEqualTo(false);
    }
  }

  @Test
  void closeDoesNotWaitWithoutAStateOrOnTheApplicationsClockOrExecutor() {
    var time = new FakeTimers();
    for (SchedulerBuilder builder : List.of(withoutState(), withState().timers(time), withState().schedulingExecutor(time))) {
      try (Scheduler scheduler = builder.build()) {
        assertThat(scheduler.engine().canAwaitLastWrite()).isFalse();
      }
    }
    time.run();
  }
}
