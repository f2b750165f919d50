package io.berth.framework.internal;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.Polled;
import io.berth.framework.Timers;
import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.Gauge;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One polled value. It alternates between a call of its source and a pause. A call ends with an answer, an exception or the time-out.
 *
 * <p>The first answer is <em>awaited</em> for one time-out. During that time the pauses are short, because a sidecar or a service that
 * starts with the scheduler refuses the first calls. Apart from the methods of {@link Polled}, it belongs to the scheduler's thread.
 */
final class Poll<T> implements Polled<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Polled.class);
  private static final Duration FIRST_PAUSES = Duration.ofSeconds(1);

  final Settings settings;
  private final Handle handle;
  private final String plugin;
  private final Runnable onWaitEnded;
  private final Counter results;
  private final Gauge ages;
  private final Callable<T> source;
  private @Nullable Map<String, Callable<?>> outcomes;
  private volatile Optional<T> latest = Optional.empty();
  private volatile Duration age = Duration.ZERO;
  /** Until a plugin has read the age, no decision rests on it, and a failed poll need not clear caches or wake pods. */
  private volatile boolean ageMatters;
  private volatile boolean awaited;
  private long answeredAtNanos;
  private @Nullable Throwable lastFailure;
  /** The call whose outcome counts; {@code null} during a pause. */
  private @Nullable CancellationSource call;
  /** True until the source returns, which may be after the time-out. */
  private boolean sourceIsBusy;
  private Timers.Timer endOfStep = () -> false;
  private Timers.Timer endOfWait = () -> false;
  private boolean stopped;

  record Settings(String name, Duration period, Duration timeout) {
    Settings {
      if (name.isBlank() || !period.isPositive() || !timeout.isPositive()) {
        throw new IllegalArgumentException(
            "a polled value needs a name, and a positive period and time-out, not \"" + name + "\", " + period + " and " + timeout);
      }
    }
  }

  Poll(Handle handle, String plugin, Settings settings, Callable<T> source, Runnable onWaitEnded) {
    this.handle = handle;
    this.plugin = plugin;
    this.settings = settings;
    this.source = source;
    this.onWaitEnded = onWaitEnded;
    results = handle.metrics().counter("berth_polls_total", "Polls of the sources of plugins.", "name", "result");
    ages = handle.metrics().gauge("berth_polled_age_seconds", "The age of a polled value at the end of its last poll.", "name");
  }

  @Override
  public Optional<T> latest() {
    return latest;
  }

  @Override
  public Duration age() {
    ageMatters = true;
    return age;
  }

  boolean isAwaited() {
    return awaited;
  }

  Optional<String> doubt() {
    return Optional.ofNullable(lastFailure).map(failure -> "the polled value " + settings.name() + ", which is "
        + (latest.isEmpty() ? "missing" : age.toSeconds() + " s old") + ": " + failure);
  }

  /** Begins to poll. With the map of {@link Polls#askOnce}, there is only one poll. */
  void start(@Nullable Map<String, Callable<?>> sharedOutcomes) {
    outcomes = sharedOutcomes;
    awaited = true;
    answeredAtNanos = handle.timers().nanoTime();
    endOfWait = after(settings.timeout(), this::waitTimedOut);
    handle.schedulingExecutor().execute(this::ask);
  }

  /** Takes a value in place of all polls. */
  @SuppressWarnings("unchecked") // only the plugin knows the type, and its own cast fails for another
  void startWith(Object value) {
    stop();
    latest = Optional.of((T) value);
    age = Duration.ZERO;
    lastFailure = null;
  }

  /** As {@link #startWith}, for a value that may have been read. */
  void replaceWith(Object value) {
    startWith(value);
    announceChange();
    endWait();
  }

  void stop() {
    stopped = true;
    endOfStep.cancel();
    endOfWait.cancel();
    if (call != null) {
      call.cancel("the value is no longer polled");
      call = null;
    }
  }

  private void ask() {
    if (stopped) {
      return;
    }
    if (sourceIsBusy) {
      ended(null, new TimeoutException("the call that has timed out is still running, although it was interrupted"));
      return;
    }
    var current = new CancellationSource();
    call = current;
    endOfStep = after(settings.timeout(), () -> callEnded(current, null, timedOut()));
    Callable<T> asked = sourceOrEarlierOutcome();
    CompletionStage<T> answer = handle.blocking(current, handle.timers().isVirtual() ? () -> inRealTime(asked, current) : asked);
    sourceIsBusy = true;
    answer.whenComplete((value, thrown) -> PluginExceptions.run(plugin, "the value " + settings.name(), () -> {
      sourceIsBusy = false;
      callEnded(current, value, thrown == null ? null : current.isCancelled() ? timedOut() : unwrapped(thrown));
    }));
  }

  @SuppressWarnings("unchecked") // the outcome is that of the same plugin in an earlier scheduler
  private Callable<T> sourceOrEarlierOutcome() {
    Callable<T> own = () -> requireNonNull(source.call(), "the source has returned null");
    return outcomes == null ? own : (Callable<T>) outcomes.getOrDefault(settings.name(), own);
  }

  /** Virtual time stands still during a call, so its timer would never end one that hangs. */
  private T inRealTime(Callable<T> asked, CancellationSource current) throws Exception {
    var running = new CompletableFuture<Boolean>();
    var _ = running.completeOnTimeout(true, TimeUnit.NANOSECONDS.convert(settings.timeout()), TimeUnit.NANOSECONDS).thenAccept(late -> {
      if (late) {
        current.cancel("the time-out has passed");
      }
    });
    try {
      return asked.call();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // ends the simulation, unless the interrupt is that of the time-out
      throw e;
    } finally {
      running.complete(false);
    }
  }

  private TimeoutException timedOut() {
    return new TimeoutException("no answer within " + settings.timeout().toMillis() + " ms");
  }

  private static Throwable unwrapped(Throwable thrown) {
    return thrown instanceof CompletionException ? requireNonNullElse(thrown.getCause(), thrown) : thrown;
  }

  private void callEnded(CancellationSource which, @Nullable T value, @Nullable Throwable failure) {
    if (which.equals(call)) {
      call = null;
      endOfStep.cancel();
      if (failure != null) {
        which.cancel("the poll has failed");
      }
      ended(value, failure);
    }
  }

  private void ended(@Nullable T value, @Nullable Throwable failure) {
    if (outcomes == null) {
      boolean hurries = awaited && failure != null && FIRST_PAUSES.compareTo(settings.period()) < 0;
      endOfStep = after(hurries ? FIRST_PAUSES : settings.period(), this::ask);
    } else {
      outcomes.put(settings.name(), repeating(value, failure));
    }
    if (failure == null) {
      answered(requireNonNull(value));
    } else {
      failed(failure);
    }
    ages.set(age.toMillis() / 1000.0, settings.name());
    if (failure == null || outcomes != null) {
      endWait();
    }
  }

  private static Callable<?> repeating(@Nullable Object value, @Nullable Throwable failure) {
    return () -> {
      if (failure != null) {
        throw new CompletionException(failure);
      }
      return value;
    };
  }

  private void answered(T value) {
    results.increment(settings.name(), "success");
    if (lastFailure != null) {
      LOG.info("the source of the polled value {} answers again", settings.name());
    }
    boolean changes = (ageMatters && lastFailure != null) || !latest.equals(Optional.of(value));
    latest = Optional.of(value);
    age = Duration.ZERO;
    answeredAtNanos = handle.timers().nanoTime();
    lastFailure = null;
    if (changes) {
      announceChange();
    }
  }

  private void failed(Throwable failure) {
    results.increment(settings.name(), failure instanceof TimeoutException ? "timeout" : "error");
    if (outcomes != null) { // the simulation's answer must show that it lacks the value
      PluginExceptions.report(plugin, "the source of the polled value " + settings.name(), failure);
    } else if (lastFailure == null) {
      LOG.warn("the value {} could not be polled; further failures are only counted: {}", settings.name(), failure.toString());
    }
    lastFailure = failure;
    age = Duration.ofNanos(handle.timers().nanoTime() - answeredAtNanos);
    if (ageMatters) {
      announceChange();
    }
  }

  private void announceChange() {
    handle.nodeChanges().allChanged();
    handle.publisher().publish(Polls.changeOf(settings.name()), null, latest.orElse(null));
  }

  private void waitTimedOut() {
    if (awaited && !stopped) {
      LOG.warn("the polled value {} has no answer after {} ms; pods no longer wait for it", settings.name(), settings.timeout().toMillis());
      if (call != null && lastFailure == null) { // the first call, whose own timer is a moment behind
        callEnded(call, null, timedOut());
      }
      endWait();
    }
  }

  private void endWait() {
    if (awaited) {
      awaited = false;
      endOfWait.cancel();
      onWaitEnded.run();
    }
  }

  private Timers.Timer after(Duration delay, Runnable task) {
    return handle.timers().schedule(delay, () -> handle.schedulingExecutor().execute(task));
  }
}
