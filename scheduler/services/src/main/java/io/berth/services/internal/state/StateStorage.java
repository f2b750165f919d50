package io.berth.services.internal.state;

import io.berth.framework.cluster.WriteOutcome;
import java.util.concurrent.CompletionStage;

/** The place of the {@link StoredState}, which {@code toString} names. Stages complete on any thread, and never exceptionally. */
public interface StateStorage {
  /** Returns the stored bytes, which are empty if nothing has been stored. */
  CompletionStage<WriteOutcome<byte[]>> read();

  /** Replaces the stored bytes. */
  CompletionStage<WriteOutcome<byte[]>> write(byte[] bytes);
}
