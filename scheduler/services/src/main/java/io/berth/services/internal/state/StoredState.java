package io.berth.services.internal.state;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.metrics.Gauge;
import io.berth.objects.internal.state.StateFormat;
import io.berth.objects.internal.state.StatePart;
import io.berth.objects.internal.state.StoredParts;
import io.berth.services.internal.base.Alarm;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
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
 * <p>A new leader {@linkplain #read reads} the state, and {@linkplain #restore restores} it before its first cycle. If the read fails, it
 * starts without the state, keeps reading, and writes nothing until it has read. A {@link StateWriter} then keeps the storage up to date.
 *
 * <p>The scheduler can always work without the state, so each failure is one warning, and the gauge {@code berth_stored_state_up} is 0
 * while it lasts. Owned by the scheduler's thread.
 */
public final class StoredState implements StoredParts {
  /** The longest time between two writes of a state that changes with time. A leader has thus ended at most so long after its last write. */
  public static final Duration WRITE_PERIOD = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(StoredState.class);
  private static final Duration READ_PATIENCE = Duration.ofSeconds(10);
  private static final Duration READ_RETRY = Duration.ofSeconds(1);
  private static final Duration LONGEST_READ_RETRY = Duration.ofSeconds(30);
  /** After this time without the stored state, a leader would lose more of its own than it could restore. */
  private static final Duration LATEST_RESTORE = Duration.ofMinutes(10);

  private final Supplier<Handle> handle;
  private final Consumer<String> warnings;
  private final List<Part<?>> parts = new ArrayList<>();
  private final Set<Problem> warned = EnumSet.noneOf(Problem.class);
  private @Nullable StateStorage storage;
  private boolean enabled;
  /** The task that waits for the read. */
  private @Nullable Runnable afterRead;
  /** The content of the storage; {@code null} until it has been read. */
  private byte @Nullable [] content;
  /** The time of {@link #restore}. Set while the scheduler leads. */
  private @Nullable Instant leadsSince;
  /** Set once a leader has read the storage. */
  private volatile @Nullable StateWriter writer;

  enum Problem { ACCESS, CONTENT, EMPTIED, SIZE, STOP }

  private record Part<T>(StatePart<T> format, Supplier<Snapshot<T>> save, Consumer<List<T>> restore) {
    Supplier<StatePart.Content<?>> snapshot() {
      Snapshot<T> snapshot = save.get();
      return () -> format.with(snapshot.entries());
    }

    Runnable parse(StateFormat state) {
      List<T> entries = state.entries(format.name(), format.type());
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

  /** Sets the storage. Call it on any thread, before the scheduler starts. */
  public void keepIn(StateStorage place) {
    storage = place;
  }

  /** Asks for the state to be stored. The plugins for queues and plans call it when they are created. */
  public void enable() {
    enabled = true;
  }

  @Override
  public <T> void add(StatePart<T> part, Supplier<Snapshot<T>> save, Consumer<List<T>> restore) {
    parts.add(new Part<>(part, save, restore));
  }

  /** Returns whether there is a storage, and a plugin that needs it. Any thread, once the scheduler is built. */
  public boolean isKept() {
    return enabled && storage != null;
  }

  /** Runs the task when the state has been read, or after ten seconds; at once if no state is kept. */
  public void read(Runnable then) {
    if (!isKept()) {
      if (enabled && !handle.get().timers().isVirtual()) {
        warnings.accept("this scheduler has queues or plans and no stored state, so a restart forgets protections, brakes and past usage, "
            + "and can evict a job again; call storedState(namespace, name) on its SchedulerBuilder");
      }
      then.run();
      return;
    }
    afterRead = then;
    new Alarm(handle.get(), () -> startUnread("the API server has not answered")).ringBy(now().plus(READ_PATIENCE));
    tryToRead(now());
  }

  /** The pauses grow with the time since the first try, so that a missing right costs few requests. */
  private void tryToRead(Instant firstTry) {
    requireNonNull(storage).read().thenAcceptAsync(outcome -> {
      if (handle.get().planning().isClosed()) {
        return;
      }
      if (outcome instanceof WriteOutcome.Done<byte[]> done) {
        wasRead(done.object());
        return;
      }
      Duration waited = Duration.between(firstTry, now());
      if (isForbidden(outcome) || waited.compareTo(READ_PATIENCE.dividedBy(2)) >= 0) {
        startUnread(outcome.describe());
      }
      Duration pause = Collections.min(List.of(LONGEST_READ_RETRY, Collections.max(List.of(READ_RETRY, waited.dividedBy(10)))));
      new Alarm(handle.get(), () -> tryToRead(firstTry)).ringBy(now().plus(pause));
    }, handle.get().schedulingExecutor());
  }

  private void startUnread(String cause) {
    if (afterRead != null && !handle.get().planning().isClosed()) {
      failed("cannot be read, so this leader starts without protections, brakes and past usage, and stores none until it can: " + cause);
      endWait();
    }
  }

  private void wasRead(byte[] bytes) {
    content = bytes;
    if (leadsSince == null) {
      endWait();
      return;
    }
    if (bytes.length > 0 && now().isAfter(leadsSince.plus(LATEST_RESTORE))) {
      warn(Problem.CONTENT,
          "has been unreadable for more than " + LATEST_RESTORE.toMinutes() + " minutes, and is replaced by this leader's");
    } else {
      restoreParts(bytes);
    }
    beginToWrite(bytes);
  }

  private void endWait() {
    Runnable then = afterRead;
    afterRead = null;
    if (then != null) {
      then.run();
    }
  }

  public static boolean isForbidden(WriteOutcome<?> outcome) {
    return outcome.describe().contains("forbidden");
  }

  /** Passes the state to its parts and begins to write, now or as soon as it has been read. Call it after the first lists. */
  public void restore() {
    leadsSince = now();
    byte[] bytes = content;
    if (bytes != null) {
      restoreParts(bytes);
      beginToWrite(bytes);
    }
  }

  private void restoreParts(byte[] bytes) {
    if (bytes.length > 0) {
      try {
        StateFormat state = StateFormat.read(bytes);
        List<Runnable> parsed = parts.stream().map(part -> part.parse(state)).toList();
        parsed.forEach(Runnable::run);
        LOG.info("continuing with the state in {}", storage);
      } catch (RuntimeException e) { // also of a part, for an entry that has the right form and makes no sense
        warn(Problem.CONTENT, "cannot be used and is replaced, so protections, brakes and past usage start anew: " + e.getMessage());
      }
    }
  }

  private void beginToWrite(byte[] stored) {
    writer = new StateWriter(this, handle.get(), requireNonNull(storage), stored);
    changed();
  }

  /** Returns a snapshot of all parts, for any thread. */
  Snapshot<StatePart.Content<?>> snapshot() {
    return Snapshot.deferring(parts.stream().map(Part::snapshot));
  }

  /** Returns a stored time, or at the latest so long from now. The clock of the last leader may have been ahead. */
  public Instant atMost(Duration fromNow, Instant time) {
    return Collections.min(List.of(time, now().plus(fromNow)));
  }

  @Override
  public void changed() {
    StateWriter current = writer;
    if (current != null) {
      current.changed();
    }
  }

  /** Sends the last write of a leader. */
  public void close() {
    StateWriter current = writer;
    if (current != null) {
      current.close();
    } else if (isKept() && leadsSince != null) {
      warn(Problem.STOP, "has never been read, so it is left as it is and lacks all changes of this leader");
    }
    leadsSince = null;
  }

  /** Returns a stage that completes when the writes so far have ended. Any thread. */
  public CompletionStage<?> writesEnded() {
    StateWriter current = writer;
    return current == null ? CompletableFuture.completedStage(null) : current.writesEnded();
  }

  /** Reports that the storage has the latest write. */
  void isStored() {
    gauge().set(1);
    if (warned.remove(Problem.ACCESS)) {
      LOG.info("the state is stored in {} again", storage);
    }
  }

  /** Reports that the storage cannot be used now. */
  void failed(String text) {
    gauge().set(0);
    warn(Problem.ACCESS, text);
  }

  private Gauge gauge() {
    return handle.get().metrics().gauge("berth_stored_state_up", "Whether the leader can read and write the state that a restart keeps.");
  }

  void warn(Problem problem, String text) {
    if (warned.add(problem)) {
      warnings.accept("the state in " + storage + " " + text);
    }
  }

  private Instant now() {
    return handle.get().timers().now();
  }
}
