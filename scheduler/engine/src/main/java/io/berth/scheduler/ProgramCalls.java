package io.berth.scheduler;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link Scheduler#call}. It keeps the calls that have not begun, so that it can fail them. Thread-safe. */
final class ProgramCalls {
  private final Executor thread;
  private final Set<CompletableFuture<?>> notBegun = Collections.newSetFromMap(new IdentityHashMap<>()); // guarded by this
  private boolean closed; // guarded by this

  ProgramCalls(Executor thread) {
    this.thread = thread;
  }

  <T extends @Nullable Object> CompletionStage<T> call(Callable<T> call) {
    var result = new CompletableFuture<T>();
    if (!add(result)) {
      failAsClosed(result);
      return result;
    }
    try {
      thread.execute(() -> run(call, result));
    } catch (RejectedExecutionException e) {
      remove(result);
      result.completeExceptionally(e);
    }
    return result;
  }

  private <T extends @Nullable Object> void run(Callable<T> call, CompletableFuture<T> result) {
    if (!remove(result) || result.isDone()) { // closed, or the caller has given up
      return;
    }
    try {
      result.complete(call.call());
    } catch (Exception | AssertionError e) {
      result.completeExceptionally(e);
    } catch (Error e) {
      result.completeExceptionally(e);
      throw e;
    }
  }

  private synchronized boolean add(CompletableFuture<?> result) {
    return !closed && notBegun.add(result);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // the set goes by identity
  private synchronized boolean remove(CompletableFuture<?> result) {
    return notBegun.remove(result);
  }

  /** Fails the calls on the caller's thread, because the scheduler's may be stuck. */
  void close() {
    List<CompletableFuture<?>> dropped;
    synchronized (this) {
      closed = true;
      dropped = new ArrayList<>(notBegun);
      notBegun.clear();
    }
    dropped.forEach(ProgramCalls::failAsClosed);
  }

  private static void failAsClosed(CompletableFuture<?> result) {
    result.completeExceptionally(new IllegalStateException("the scheduler is closed"));
  }
}
