package io.berth.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Time limits that expire when the test says so. Only the short pauses between retries pass in real time. */
final class ManualDelays implements Watchdog.Delays {
  private final Map<Duration, BlockingQueue<CompletableFuture<Boolean>>> pending = new ConcurrentHashMap<>();

  @Override
  public Future<?> schedule(Duration delay, Runnable task) {
    if (delay.compareTo(Duration.ofSeconds(1)) < 0) {
      return REAL.schedule(delay, task);
    }
    var due = new CompletableFuture<Boolean>();
    due.minimalCompletionStage().thenRun(task);
    queue(delay).add(due);
    return due;
  }

  /** Waits until a limit of this length is running, and lets it expire. */
  void expire(Duration limit) throws InterruptedException {
    boolean expired = false;
    while (!expired) {
      expired = PlayedApiServer.given(queue(limit).poll(20, TimeUnit.SECONDS), "a limit of " + limit).complete(true);
    }
  }

  /** Waits until a limit of this length is running. */
  void awaitRunning(Duration limit) throws InterruptedException {
    CompletableFuture<Boolean> due;
    do {
      due = PlayedApiServer.given(queue(limit).poll(20, TimeUnit.SECONDS), "a limit of " + limit);
    } while (due.isDone());
    queue(limit).add(due);
  }

  private BlockingQueue<CompletableFuture<Boolean>> queue(Duration delay) {
    return pending.computeIfAbsent(delay, key -> new LinkedBlockingQueue<>());
  }
}
