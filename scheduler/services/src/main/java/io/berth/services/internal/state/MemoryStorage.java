package io.berth.services.internal.state;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.berth.framework.cluster.WriteOutcome;
import java.util.concurrent.CompletionStage;

/** The storage of simulated schedulers, which adds no object and no request to their cluster. Not thread-safe. */
public final class MemoryStorage implements StateStorage {
  private byte[] stored = {};

  /** Returns a storage with the present content. A successor that reads it misses the last write, as after a kill. */
  public MemoryStorage copy() {
    var copy = new MemoryStorage();
    copy.stored = stored;
    return copy;
  }

  @Override
  public CompletionStage<WriteOutcome<byte[]>> read() {
    return completedFuture(new WriteOutcome.Done<>(stored));
  }

  @Override
  public CompletionStage<WriteOutcome<byte[]>> write(byte[] bytes) {
    stored = bytes;
    return read();
  }

  @Override
  public String toString() {
    return "memory";
  }
}
