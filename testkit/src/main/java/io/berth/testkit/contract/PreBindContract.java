package io.berth.testkit.contract;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.RecordingWrites;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * The contract of a PreBind plugin: the pre-flight check has no effects; the stage completes, not before the plugin's writes are answered,
 * and soon after a cancellation; and PreBind can be repeated for a pod whose binding failed. The plugin's PreFilter, Filter and Reserve
 * run first. At least one random pod must need PreBind; see {@link #shapePod}.
 */
public abstract class PreBindContract<P extends PreBindPlugin> extends PluginContract<P> {
  /** For the subclasses, which are test classes. */
  protected PreBindContract() {}

  /**
   * Brings about what PreBind waits for: completes a fake service's answer, or changes an object. Does nothing by default, which suits
   * plugins that only use the handle's writes, timers, executors and {@code blocking}.
   */
  protected void resolve(Bench<P> bench, PodInfo pod) {}

  @Test
  void preFlightHasNoEffects() {
    onEachCase(bench -> {
      var attempt = new Attempt(bench, randomPod(bench));
      if (attempt.schedule()) {
        List<Object> before = effects(bench.handle());
        assertThat(needsPreBind(bench, attempt)).as("preBindPreFlight, asked twice").isEqualTo(needsPreBind(bench, attempt));
        assertThat(effects(bench.handle())).as("writes, tasks and timers after preBindPreFlight; start work in preBind").isEqualTo(before);
      }
    });
  }

  @Test
  void completesWithSuccessOrAReason() {
    onEachPreBind((bench, attempt) -> assertSuccessOrReason("preBind", finish(bench, attempt)));
  }

  @Test
  void doesNotSucceedBeforeItsWritesAreAnswered() {
    onEachPreBind((bench, attempt) -> {
      RecordingWrites writes = bench.handle().recordedWrites().hold();
      CompletableFuture<Status> result = start(bench, attempt, Cancellation.NEVER);
      bench.handle().time().run();
      assertThat(writes.heldBack() > 0 && result.isDone() && result.join().isSuccess())
          .withFailMessage("the pod would be bound while %s may still fail; return a stage that depends on the write", writes.requests())
          .isFalse();
    });
  }

  @Test
  void completesSoonAfterACancellation() {
    onEachPreBind((bench, attempt) -> {
      var cancellation = new ManualCancellation(new CompletableFuture<>());
      CompletableFuture<Status> result = start(bench, attempt, cancellation);
      if (bench.random().nextBoolean()) {
        bench.handle().time().run();
      }
      cancellation.fired.complete("the pod was deleted");
      bench.handle().time().advance(Duration.ofSeconds(1));
      assertThat(result).as("a second after the cancellation; complete the stage in cancellation.onCancel").isDone();
    });
  }

  @Test
  void canBeRepeatedAfterAFailedBinding() {
    onEachPreBind((bench, first) -> {
      boolean succeeded = finish(bench, first).isSuccess();
      first.unreserve();
      var second = new Attempt(bench, first.pending);
      if (second.schedule() && needsPreBind(bench, second)) {
        Status status = finish(bench, second);
        assertThat(status.isSuccess() || !succeeded)
            .withFailMessage("preBind must be idempotent, but its second call for the pod failed: %s", status.message())
            .isTrue();
      }
    });
  }

  private record ManualCancellation(CompletableFuture<String> fired) implements Cancellation {
    @Override
    public @Nullable String reason() {
      return fired.isDone() ? fired.join() : null;
    }

    @Override
    public void onCancel(Runnable action) {
      fired.minimalCompletionStage().thenRun(action);
    }
  }

  private void onEachPreBind(BiConsumer<Bench<P>, Attempt> check) {
    onEachCaseExpectingSome("needs PreBind", bench -> {
      var attempt = new Attempt(bench, randomPod(bench));
      boolean needed = attempt.schedule() && needsPreBind(bench, attempt);
      if (needed) {
        check.accept(bench, attempt);
      }
      return needed;
    });
  }

  private boolean needsPreBind(Bench<P> bench, Attempt attempt) {
    PreFlightDecision decision = bench.plugin().preBindPreFlight(attempt.state, attempt.assumed, Attempt.NODE);
    return requireNonNull(decision, "preBindPreFlight returned null") instanceof PreFlightDecision.Run;
  }

  private CompletableFuture<Status> start(Bench<P> bench, Attempt attempt, Cancellation cancellation) {
    bench.handle().preBinding(attempt.assumed.uid(), reason -> false); // for a plugin that marks the pod
    CompletionStage<Status> stage = bench.plugin().preBind(attempt.state, attempt.assumed, Attempt.NODE, cancellation);
    return requireNonNull(stage, "preBind returned null").exceptionally(Status::error).toCompletableFuture();
  }

  private Status finish(Bench<P> bench, Attempt attempt) {
    CompletableFuture<Status> result = start(bench, attempt, Cancellation.NEVER);
    bench.handle().time().run();
    resolve(bench, attempt.assumed);
    bench.handle().time().advance(result.isDone() ? Duration.ZERO : LONGEST_WAIT);
    assertThat(result)
        .as("the stage after 15 minutes; complete it on every path, or override resolve if it waits for something outside the plugin")
        .isDone();
    return result.join();
  }

  private static List<Object> effects(FakeHandle handle) {
    return List.of(handle.recordedWrites().requests(), handle.time().waitingTasks(), handle.time().waitingTimers());
  }
}
