package io.berth.opsche.solver;

import io.berth.framework.Cancellation;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A cancellation that its owner fires. Thread-safe. */
public final class StopSignal implements Cancellation {
  private final CompletableFuture<String> fired = new CompletableFuture<>();

  /** Creates a signal that has not fired. */
  public StopSignal() {}

  /** Fires the signal; later calls have no effect. */
  public void fire(String reason) {
    fired.complete(reason);
  }

  @Override
  public @Nullable String reason() {
    return fired.isDone() ? fired.join() : null;
  }

  @Override
  public void onCancel(Runnable action) {
    fired.minimalCompletionStage().thenRun(action);
  }
}
