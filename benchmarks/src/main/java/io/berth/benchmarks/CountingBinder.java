package io.berth.benchmarks;

import io.berth.framework.BindPlugin;
import io.berth.framework.CycleState;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/** Binds pods by counting them, so that what is measured is the scheduler and not a cluster. Thread-safe. */
final class CountingBinder implements BindPlugin {
  static final String NAME = "CountingBinder";

  private static final CompletionStage<Status> BOUND = CompletableFuture.completedStage(Status.SUCCESS);

  private final AtomicInteger bound = new AtomicInteger();
  private final IntConsumer progress;

  /** Creates a binder that calls {@code progress} with the number of measured pods bound, after each of them. */
  CountingBinder(IntConsumer progress) {
    this.progress = progress;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CompletionStage<Status> bind(CycleState state, PodInfo pod, String nodeName) {
    if (!pod.name().startsWith(Input.CHURN)) {
      progress.accept(bound.incrementAndGet());
    }
    return BOUND;
  }

  /** How many pods were bound. */
  int bound() {
    return bound.get();
  }
}
