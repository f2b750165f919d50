package io.berth.services.internal.state;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.berth.framework.Handle;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.internal.PluginExceptions;
import io.berth.objects.internal.state.StateFormat;
import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StoredParts.Snapshot;
import io.berth.services.internal.base.Alarm;
import io.berth.services.internal.state.StoredState.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the storage up to date with a leader's {@link StoredState}. Owned by the scheduler's thread.
 *
 * <p>It takes a snapshot of all parts after a change, and otherwise every five minutes. A worker serialises it, and it is written unless
 * the storage has it already. The next write follows a second later at the earliest, and up to five seconds later for a large state.
 *
 * <p>The scheduler has no right to watch the storage. So the writer reads it every ten seconds, and writes again if it has been emptied or
 * deleted. The last write, at the stop, is always sent.
 */
final class StateWriter {
  private static final Duration CHECK_PERIOD = Duration.ofSeconds(10);
  private static final Duration RETRY = Duration.ofSeconds(10);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);
  private static final int BYTES_PER_SECOND = 20 * 1024;
  /** The parts read all pods, which should take at most about 2 % of the thread's time. */
  private static final int PAUSE_PER_WORK = 50;

  private final StoredState state;
  private final Handle handle;
  private final StateStorage storage;
  private final Alarm nextWrite;
  private final Alarm nextCheck;
  /** The content of the storage, as far as it is known. */
  private byte[] stored;
  private Instant pausedUntil = Instant.MIN;
  /** True from the collection of the parts until the answer to their write. */
  private boolean writing;
  private long writes;
  private boolean closed;
  private volatile CompletableFuture<?> lastWrite = completedFuture(null);

  /** The bytes of a state, and the names of the parts that were shortened for it. */
  @SuppressWarnings("ArrayRecordComponent") // never compared or changed
  private record Packed(byte[] bytes, Set<String> shortened) {
    static Packed of(Snapshot<StatePart.Content<?>> parts) {
      Set<String> shortened = new LinkedHashSet<>();
      return new Packed(StateFormat.write(parts.entries(), shortened::add), shortened);
    }
  }

  StateWriter(StoredState state, Handle handle, StateStorage storage, byte[] stored) {
    this.state = state;
    this.handle = handle;
    this.storage = storage;
    this.stored = stored;
    this.nextWrite = new Alarm(handle, this::writeWhenDue);
    this.nextCheck = new Alarm(handle, this::check);
    nextCheck.ringBy(now().plus(CHECK_PERIOD));
  }

  void changed() {
    if (!closed) {
      nextWrite.ringBy(Collections.max(List.of(now(), pausedUntil)));
    }
  }

  private void writeWhenDue() {
    Instant start = now();
    if (start.isBefore(pausedUntil) || writing) {
      nextWrite.ringBy(Collections.max(List.of(start.plusSeconds(1), pausedUntil)));
      return;
    }
    nextWrite.ringBy(start.plus(StoredState.WRITE_PERIOD));
    Snapshot<StatePart.Content<?>> parts = state.snapshot();
    Duration work = Duration.between(start, now());
    writing = true;
    var hasWorker = new AtomicBoolean();
    CompletableFuture<Packed> packing = handle.blocking(() -> {
      hasWorker.set(true);
      return Packed.of(parts);
    }).toCompletableFuture();
    var noWorker = new Alarm(handle, () -> {
      if (!hasWorker.get()) { // a plugin's hanging calls must not stop the state, but a slow worker must not stop the cycles either
        var _ = packing.completeAsync(() -> Packed.of(parts), Runnable::run);
      }
    });
    noWorker.ringBy(start.plus(LONGEST_PAUSE));
    var _ = packing.whenComplete((packed, failure) -> {
      noWorker.cancel();
      serialised(packed, failure, work);
    });
  }

  private void serialised(@Nullable Packed packed, @Nullable Throwable failure, Duration work) {
    if (closed) {
      return;
    }
    if (packed == null) {
      written(new WriteOutcome.Failed<>(String.valueOf(failure), failure));
      return;
    }
    Duration pause = Duration.ofSeconds(Math.max(1, packed.bytes.length / BYTES_PER_SECOND)).plus(work.multipliedBy(PAUSE_PER_WORK));
    pausedUntil = now().plus(Collections.min(List.of(pause, LONGEST_PAUSE)));
    if (Arrays.equals(packed.bytes, stored)) {
      written(new WriteOutcome.Done<>(stored));
    } else {
      var _ = send(packed).thenAcceptAsync(this::written, handle.schedulingExecutor());
    }
  }

  private CompletableFuture<WriteOutcome<byte[]>> send(Packed packed) {
    packed.shortened.forEach(part -> state.warn(Problem.SIZE,
        "would exceed " + StateFormat.MAX_BYTES / 1024 + " KiB, so a restart forgets the older entries of its part " + part));
    stored = packed.bytes;
    writes++;
    CompletableFuture<WriteOutcome<byte[]>> sent = lastWrite.thenCompose(earlier -> storage.write(packed.bytes));
    lastWrite = sent;
    return sent;
  }

  private void written(WriteOutcome<byte[]> outcome) {
    writing = false;
    if (closed) {
      return;
    }
    if (outcome.isDone()) {
      state.isStored();
    } else {
      state.failed("cannot be written, so a restart would forget protections, brakes and past usage: " + outcome.describe());
      pausedUntil = now().plus(RETRY);
      writeAgain();
    }
  }

  /** A failed read leads to a write too, whose answer decides the gauge. */
  private void check() {
    long writesBefore = writes;
    boolean settled = !writing && stored.length > 0;
    CompletionStage<WriteOutcome<byte[]>> read = settled ? storage.read() : completedFuture(new WriteOutcome.Done<>(stored));
    var _ = read.thenAcceptAsync(outcome -> {
      if (closed) {
        return;
      }
      nextCheck.ringBy(now().plus(CHECK_PERIOD));
      if (settled && writes == writesBefore
          && !(outcome instanceof WriteOutcome.Done<byte[]> done && Arrays.equals(done.object(), stored))) {
        if (outcome.isDone()) {
          state.warn(Problem.EMPTIED, "has been replaced, emptied or deleted, and is written again");
        }
        writeAgain();
      }
    }, handle.schedulingExecutor());
  }

  private void writeAgain() {
    stored = new byte[0];
    changed();
  }

  /** The workers are about to end, and so are the cycles, so the last write is serialised on the scheduler's thread. */
  void close() {
    if (closed) {
      return;
    }
    closed = true;
    nextWrite.cancel();
    nextCheck.cancel();
    PluginExceptions.run("", "the last write of the stored state", () -> {
      lastWrite = send(Packed.of(state.snapshot())).thenAccept(outcome -> {
        if (!outcome.isDone()) { // the scheduler's thread runs no further task
          state.warn(Problem.STOP, "lacks the latest changes: " + outcome.describe());
        }
      });
    });
  }

  /** Returns a stage that completes when the writes so far have ended. Any thread. */
  CompletionStage<?> writesEnded() {
    return lastWrite.minimalCompletionStage();
  }

  private Instant now() {
    return handle.timers().now();
  }
}
