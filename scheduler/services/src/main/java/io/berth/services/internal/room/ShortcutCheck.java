package io.berth.services.internal.room;

import io.berth.framework.disruption.RoomService;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A mode for Berth's own tests, in which each shortcut is computed again from scratch. The system property {@value #PROPERTY} turns it on
 * for the schedulers that are created while it is {@code true}.
 *
 * <ul>
 *   <li>Where a table, a bound or a resting job says that something does not fit, a trial with the real plugins must say so too.
 *   <li>A cached answer must equal a fresh one.
 *   <li>A plugin that is asked twice must answer the same, so the first question has changed nothing.
 * </ul>
 *
 * <p>For example, a table counts four GPUs for a claim that also accepts two, and finds no node. A trial finds one, and the test fails.
 * When the mode is off, no check runs. Callers on hot paths ask {@link #isOn} first, so that they build no message either.
 */
public final class ShortcutCheck {
  public static final String PROPERTY = "berth.internal.checkShortcuts";

  private final List<Runnable> audits = new ArrayList<>();
  private boolean isOn = Boolean.getBoolean(PROPERTY);
  private Consumer<Object> observer = comparison -> {};
  private Consumer<String> faults = message -> {
    throw new AssertionError(message);
  };

  ShortcutCheck() {}

  /** Has a scheduler report its faults to this consumer, instead of throwing an error on its thread. */
  public static void reportTo(RoomService room, Consumer<String> faults) {
    ((RoomTracker) room).held().shortcutCheck().faults = faults;
  }

  /** Turns the mode on or off for one scheduler, whatever the property says. */
  public static void set(RoomService room, boolean on) {
    ((RoomTracker) room).held().shortcutCheck().isOn = on;
  }

  /** Passes the code of each comparison to an observer before it runs, so that a test can find those that never do. */
  public static void observe(RoomService room, Consumer<Object> observer) {
    ((RoomTracker) room).held().shortcutCheck().observer = observer;
  }

  /** Returns false inside a check too, whose own trials are not checked again. */
  public boolean isOn() {
    return isOn;
  }

  /** Runs a check, which calls {@link #fail} for each fault. */
  public void run(Runnable check) {
    run(check, check);
  }

  private void run(Object comparison, Runnable check) {
    if (isOn) {
      observer.accept(comparison);
      unchecked(() -> {
        check.run();
        return true;
      });
    }
  }

  /** Returns an answer whose parts are not checked one by one. */
  public <T> T unchecked(Supplier<T> answer) {
    boolean wasOn = isOn;
    isOn = false;
    try {
      return answer.get();
    } finally {
      isOn = wasOn;
    }
  }

  public void fail(String message) {
    faults.accept(message);
  }

  /** Checks an answer that was kept, or that a plugin has just given, against a new one. */
  public void expectSame(String what, @Nullable Object known, Supplier<?> fresh) {
    run(fresh, () -> {
      Object again = fresh.get();
      if (!Objects.equals(known, again)) {
        fail(what + " was " + known + ", but asking again gives " + again);
      }
    });
  }

  /** Adds the check of sums that are kept up to date. It runs before each cycle and search, when no change is half done. */
  public void addAudit(Runnable audit) {
    audits.add(audit);
  }

  public void audit() {
    if (isOn) {
      audits.forEach(this::run);
    }
  }
}
