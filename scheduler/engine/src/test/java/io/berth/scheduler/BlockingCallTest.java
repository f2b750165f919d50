package io.berth.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.internal.BlockingCall;
import io.berth.framework.internal.CancellationSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BlockingCallTest {
  private final CancellationSource cancellation = new CancellationSource();
  private final CountDownLatch began = new CountDownLatch(1);

  @Test
  void aCallThatIsCancelledBeforeItBeganIsNotMade() {
    List<Runnable> work = new ArrayList<>();
    CompletionStage<String> stage = endlessCall(work::add);
    cancellation.cancel("not wanted");
    work.remove(0).run();

    assertThat(stage.toCompletableFuture()).isCompletedExceptionally();
    assertThat(began.getCount()).isOne();
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  @Test
  void aCallThatIsCancelledIsInterrupted() throws Exception {
    ExecutorService executor = Executors.newSingleThreadExecutor();
    CompletionStage<String> stage = endlessCall(executor);
    assertThat(began.await(30, TimeUnit.SECONDS)).isTrue();
    cancellation.cancel("not wanted");

    assertThat(stage.toCompletableFuture())
        .failsWithin(Duration.ofSeconds(30))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(InterruptedException.class);
    assertThat(executor.submit(() -> Thread.currentThread().isInterrupted()).get(30, TimeUnit.SECONDS)).isFalse();
    executor.shutdown();
  }

  private CompletionStage<String> endlessCall(Executor executor) {
    return BlockingCall.start(executor, cancellation, () -> {
      began.countDown();
      new CountDownLatch(1).await();
      return "done";
    });
  }
}
