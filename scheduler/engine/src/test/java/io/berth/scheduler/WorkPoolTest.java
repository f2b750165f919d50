package io.berth.scheduler;

import static io.berth.scheduler.fake.Plugins.profile;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.Handle;
import io.berth.framework.LifecycleExtensions;
import io.berth.scheduler.fake.FakeCluster;
import io.berth.testkit.FakeTimers;
import io.berth.testkit.RecordingMetrics;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class WorkPoolTest {
  private final FakeTimers time = new FakeTimers();
  private final RecordingMetrics metrics = new RecordingMetrics();
  private final List<String> warnings = new ArrayList<>();
  private final Queue<Runnable> queued = new ArrayDeque<>();
  private final WorkPool pool = new WorkPool(queued::add, _ -> queued::add, time, metrics);

  private record Starting(String name, CompletableFuture<Void> started) implements LifecycleExtensions {
    @Override
    public void start() {
      started.complete(null);
    }
  }

  WorkPoolTest() {
    pool.warnTo(warnings::add);
  }

  @Test
  void aPluginAtItsLimitStarvesNoOtherAndFailsReadinessButNotLiveness() throws InterruptedException {
    Map<String, Handle> handles = new HashMap<>();
    var started = new CompletableFuture<Void>();
    var profile = profile("default-scheduler");
    for (String name : List.of("Telemetry", "Approval")) {
      profile.enable(name, handle -> {
        handles.put(name, handle);
        return new Starting(name, started);
      });
    }
    var entered = new CountDownLatch(64);
    var answer = new CompletableFuture<String>();
    SchedulerBuilder builder = Scheduler.builder().cluster(new FakeCluster()).profile(profile.build()).timers(time).metrics(metrics);
    try (Scheduler scheduler = builder.build()) {
      scheduler.start();
      assertThat(started.thenCompose(nothing -> scheduler.call(() -> "idle"))).succeedsWithin(ofSeconds(30));
      for (int i = 0; i < 64; i++) {
        handles.get("Telemetry").blocking(() -> {
          entered.countDown();
          return answer.get();
        });
      }
      entered.await();
      CompletionStage<String> further = handles.get("Telemetry").blocking(() -> "sent");
      assertThat(handles.get("Approval").blocking(() -> Thread.currentThread().isVirtual())).succeedsWithin(ofSeconds(30)).isEqualTo(true);
      assertThat(CompletableFuture.supplyAsync(() -> Thread.currentThread().isVirtual(), handles.get("Approval").workExecutor()))
          .succeedsWithin(ofSeconds(30)).isEqualTo(false);
      time.advance(ofSeconds(9));
      assertThat(scheduler.notReadyReason()).isEmpty();
      time.advance(ofSeconds(1));

      assertThat(scheduler.notReadyReason().orElseThrow()).contains("plugin Telemetry has waited for 10 s", "64 of plugin Telemetry");
      assertThat(scheduler.call(scheduler::problem)).succeedsWithin(ofSeconds(30)).isEqualTo(Optional.empty());
      assertThat(metrics.value("berth_blocking_calls", "Telemetry", "running")).isEqualTo(64);
      assertThat(metrics.value("berth_blocking_calls", "Telemetry", "waiting")).isEqualTo(1);

      answer.complete("late");
      assertThat(further).succeedsWithin(ofSeconds(30));
      assertThat(scheduler.notReadyReason()).isEmpty();
    }
  }

  @Test
  void eachEpisodeIsLoggedOnce() {
    for (int episode = 1; episode <= 2; episode++) {
      pool.of("Telemetry").execute(() -> {
        for (int poll = 0; poll < 6; poll++) {
          pool.of("Telemetry").execute(() -> {});
          time.advance(ofSeconds(10));
        }
      });
      runAll();
      assertThat(warnings).hasSize(episode).allMatch(warning -> warning.contains("1 of plugin Telemetry"));
    }
  }

  @Test
  void aBacklogThatMovesIsNotReported() {
    pool.of("Approval").execute(() -> {});
    for (int i = 0; i < 20; i++) {
      pool.of("Approval").execute(() -> {});
      time.advance(ofSeconds(4));
      queued.remove().run();
    }
    runAll();

    assertThat(warnings).isEmpty();
    assertThat(time.waitingTimers()).isZero();
    assertThat(metrics.value("berth_blocking_calls", "Approval", "waiting")).isZero();
  }

  @Test
  void aCallThatTheExecutorRejectsDoesNotWait() {
    var rejecting = new WorkPool(task -> {
      throw new RejectedExecutionException();
    }, _ -> queued::add, time, metrics);

    assertThatThrownBy(() -> rejecting.of("Approval").execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    time.advance(ofSeconds(60));
    assertThat(rejecting.whyFull()).isEmpty();
  }

  @Test
  void aClosedPoolReportsNothing() {
    pool.of("Approval").execute(() -> {});
    pool.close();
    time.advance(ofSeconds(60));

    assertThat(warnings).isEmpty();
    assertThat(metrics.value("berth_blocking_calls", "Approval", "waiting")).isZero();
  }

  private void runAll() {
    while (!queued.isEmpty()) {
      queued.remove().run();
    }
  }
}
