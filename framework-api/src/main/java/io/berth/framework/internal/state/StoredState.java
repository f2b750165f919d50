package io.berth.framework.internal.state;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.berth.framework.Handle;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.disruption.RoomService;
import io.berth.framework.disruption.internal.RoomTracker;
import io.berth.framework.internal.Alarm;
import io.berth.framework.internal.PluginExceptions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that no object of the cluster shows, and that the next leader needs to keep this one's promises. Each class with such state
 * {@linkplain #add adds} a part, which is a list of records. Nothing is read or written unless the program has {@linkplain #keepIn given a
 * storage} and a plugin has {@linkplain #enable asked} for it.
 *
 * <p>A new leader {@linkplain #read reads} the state once, and {@linkplain #restore restores} it before its first cycle. It writes all parts
 * after a {@linkplain #changed change}, five minutes after its last write, and when it closes, unless they are as it has written them. After
 * each write it pauses for a second, or for a second per 20 KiB. For example, a state of 100 KiB is about five seconds behind.
 *
 * <p>The scheduler can always work without the state, so each failure is one warning. Owned by the scheduler's thread.
 */
public final class StoredState {
  private static final Logger LOG = LoggerFactory.getLogger(StoredState.class);
  private static final Duration PERIOD = Duration.ofMinutes(5);
  private static final Duration READ_PATIENCE = Duration.ofSeconds(10);
  private static final Duration READ_RETRY = Duration.ofSeconds(1);
  private static final Duration WRITE_RETRY = Duration.ofSeconds(10);
  private static final int BYTES_PER_SECOND = 20 * 1024;
  /** The parts read all pods, which may take at most about 2 % of the thread's time. */
  private static final int PAUSE_PER_WORK = 50;

  private final Supplier<Handle> handle;
  private final Consumer<String> warnings;
  private final List<Part<?>> parts = new ArrayList<>();
  private final Set<Problem> warned = EnumSet.noneOf(Problem.class);
  private @Nullable StateStorage storage;
  private boolean enabled;
  /** The task that waits for the read. */
  private @Nullable Runnable afterRead;
  /** The content of the storage, as far as it is known. */
  private byte[] stored = {};
  /** Set while the scheduler leads. */
  private @Nullable Alarm nextWrite;
  private Instant pausedUntil = Instant.MIN;
  private volatile CompletableFuture<WriteOutcome<byte[]>> lastWrite = completedFuture(new WriteOutcome.Done<>(stored));

  private enum Problem { ACCESS, CONTENT, SIZE }

  private record Part<T>(String name, Class<T> type, Supplier<List<T>> save, Consumer<List<T>> restore) {
    Runnable parse(StateFormat state) {
      List<T> entries = state.entries(name, type);
      return () -> restore.accept(entries);
    }
  }

  public StoredState(Supplier<Handle> handle) {
    this(handle, warning -> LOG.warn("{}", warning));
  }

  StoredState(Supplier<Handle> handle, Consumer<String> warnings) {
    this.handle = handle;
    this.warnings = warnings;
  }

  /** Returns the instance of the handle's scheduler. */
  public static StoredState of(Handle handle) {
    return RoomTracker.of(handle).storedState();
  }

  /** Returns the instance of the scheduler whose {@code room()} this is. */
  public static StoredState of(RoomService room) {
    return ((RoomTracker) room).storedState();
  }

  /** Sets the storage. Call it on any thread, before the scheduler starts. */
  public void keepIn(StateStorage place) {
    storage = place;
  }

  /** Asks for the state to be stored. The plugins for queues and plans call it when they are created. */
  public void enable() {
    enabled = true;
  }

  /**
   * Adds a part before the scheduler starts. Parts are restored in this order. The name and the type are a {@link StateFormat}.
   *
   * @param save returns the entries in a stable order; the first ones are left out if the state is too large
   * @param restore is called only if there is a usable state. Its entries may be outdated, and a standby may have entries of its own
   */
  public <T> void add(String name, Class<T> type, Supplier<List<T>> save, Consumer<List<T>> restore) {
    parts.add(new Part<>(name, type, save, restore));
  }

  private boolean isKept() {
    return enabled && storage != null;
  }

  /** Runs the task when the state has been read, or after ten seconds; at once if no state is kept. */
  public void read(Runnable then) {
    if (!isKept()) {
      then.run();
      return;
    }
    afterRead = then;
    new Alarm(handle.get(), () -> endRead(new WriteOutcome.Failed<>("the API server has not answered", null)))
        .ringBy(now().plus(READ_PATIENCE));
    tryToRead(now().plus(READ_PATIENCE.dividedBy(2)));
  }

  private void tryToRead(Instant lastTry) {
    requireNonNull(storage).read().thenAcceptAsync(outcome -> {
      if (outcome.isDone() || isForbidden(outcome) || !now().isBefore(lastTry)) {
        endRead(outcome);
      } else {
        new Alarm(handle.get(), () -> tryToRead(lastTry)).ringBy(now().plus(READ_RETRY));
      }
    }, handle.get().schedulingExecutor());
  }

  private void endRead(WriteOutcome<byte[]> outcome) {
    Runnable then = afterRead;
    afterRead = null;
    if (then == null || handle.get().planning().isClosed()) {
      return;
    }
    if (outcome instanceof WriteOutcome.Done<byte[]> done) {
      stored = done.object();
    } else {
      warn(Problem.ACCESS, "cannot be read, so protections, brakes and past usage start anew: " + outcome.describe());
    }
    then.run();
  }

  static boolean isForbidden(WriteOutcome<?> outcome) {
    return outcome.describe().contains("forbidden");
  }

  /** Passes the state that was read to its parts, and begins to write. Call it after the first lists. */
  public void restore() {
    if (stored.length > 0) {
      try {
        StateFormat state = StateFormat.read(stored);
        List<Runnable> parsed = parts.stream().map(part -> part.parse(state)).toList();
        parsed.forEach(Runnable::run);
        LOG.info("continuing with the state in {}", storage);
      } catch (RuntimeException e) { // also of a part, for an entry that has the right form and makes no sense
        warn(Problem.CONTENT, "cannot be used and is replaced, so protections, brakes and past usage start anew: " + e.getMessage());
      }
    }
    if (isKept()) {
      nextWrite = new Alarm(handle.get(), this::writeWhenDue);
      changed();
    }
  }

  /** Returns a stored time, or at the latest so long from now. The clock of the last leader may have been ahead. */
  public Instant atMost(Duration fromNow, Instant time) {
    return Collections.min(List.of(time, now().plus(fromNow)));
  }

  /** Requests a write in a later task. */
  public void changed() {
    if (nextWrite != null) {
      nextWrite.ringBy(Collections.max(List.of(now(), pausedUntil)));
    }
  }

  private void writeWhenDue() {
    Alarm alarm = requireNonNull(nextWrite);
    if (now().isBefore(pausedUntil) || !lastWrite.isDone()) {
      alarm.ringBy(Collections.max(List.of(now().plusSeconds(1), pausedUntil)));
    } else {
      alarm.ringBy(now().plus(PERIOD));
      write();
    }
  }

  private void write() {
    Instant start = now();
    Map<String, List<?>> entries = new HashMap<>();
    parts.forEach(part -> entries.put(part.name, part.save.get()));
    byte[] bytes = StateFormat.write(entries, part -> warn(Problem.SIZE,
        "would exceed " + StateFormat.MAX_BYTES / 1024 + " KiB, so a restart forgets the older entries of its part " + part));
    pausedUntil = now().plusSeconds(Math.max(1, bytes.length / BYTES_PER_SECOND))
        .plus(Duration.between(start, now()).multipliedBy(PAUSE_PER_WORK));
    if (!Arrays.equals(bytes, stored)) {
      stored = bytes;
      CompletionStage<WriteOutcome<byte[]>> sent = lastWrite.thenCompose(earlier -> requireNonNull(storage).write(bytes));
      lastWrite = sent.toCompletableFuture();
      sent.thenAcceptAsync(this::written, handle.get().schedulingExecutor());
    }
  }

  private void written(WriteOutcome<byte[]> outcome) {
    if (nextWrite == null) {
      return;
    }
    if (outcome.isDone()) {
      if (warned.remove(Problem.ACCESS)) {
        LOG.info("the state is stored in {} again", storage);
      }
    } else {
      stored = new byte[0];
      warn(Problem.ACCESS, "cannot be written, so a restart would forget protections, brakes and past usage: " + outcome.describe());
      pausedUntil = now().plus(isForbidden(outcome) ? PERIOD : WRITE_RETRY);
      changed();
    }
  }

  /** Sends the last write of a leader. */
  public void close() {
    if (nextWrite != null) {
      nextWrite.cancel();
      nextWrite = null;
      PluginExceptions.run("", "the last write of the stored state", this::write);
      lastWrite = lastWrite.whenComplete((outcome, never) -> { // the scheduler's thread runs no further task
        if (!outcome.isDone()) {
          warn(Problem.ACCESS, "lacks the latest changes: " + outcome.describe());
        }
      });
    }
  }

  /** Returns a stage that completes when the writes so far have ended. Any thread. */
  public CompletionStage<?> writesEnded() {
    return lastWrite.minimalCompletionStage();
  }

  private void warn(Problem problem, String text) {
    if (warned.add(problem)) {
      warnings.accept("the state in " + storage + " " + text);
    }
  }

  private Instant now() {
    return handle.get().timers().now();
  }
}
