package io.berth.scheduler.internal.runtime;

import io.berth.framework.Timers;
import io.berth.framework.internal.PluginExceptions.Failure;
import io.berth.scheduler.SchedulingObserver;
import io.berth.services.internal.base.BoundedMaps;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The receiver of the failures of a user's code. The observer gets each of them. The log gets the first one of a kind with its stack, and
 * then one in ten minutes, since a rule may throw for each pod of each node. Owned by the scheduler's thread.
 */
public final class FailureLog implements Consumer<Failure> {
  private static final Duration QUIET_TIME = Duration.ofMinutes(10);

  /** The failure of a search names its pod, so each such pod is a kind. */
  private static final int REMEMBERED_KINDS = 10_000;

  private final Timers timers;
  private final Function<Throwable, String> thrower;
  private final SchedulingObserver observer;
  private final BiConsumer<String, Throwable> log;
  private final Map<Kind, Repeats> repeats = BoundedMaps.keepingLast(REMEMBERED_KINDS);

  private record Kind(String plugin, String callback, Class<?> exception) {}

  private static final class Repeats {
    Instant quietUntil = Instant.MIN;
    long unlogged;
  }

  /**
   * Creates an empty log.
   *
   * @param thrower finds the plugin in the stack of a failure that names none
   */
  public FailureLog(Timers timers, Function<Throwable, String> thrower, SchedulingObserver observer, BiConsumer<String, Throwable> log) {
    this.timers = timers;
    this.thrower = thrower;
    this.observer = observer;
    this.log = log;
  }

  @Override
  public void accept(Failure failure) {
    String plugin = failure.plugin().isEmpty() ? thrower.apply(failure.exception()) : failure.plugin();
    logIfDue(new Failure(plugin, failure.callback(), failure.exception()));
    try {
      observer.pluginThrew(plugin, failure.exception());
    } catch (Exception e) {
      logIfDue(new Failure("", "SchedulingObserver.pluginThrew", e));
    }
  }

  private void logIfDue(Failure failure) {
    var kind = new Kind(failure.plugin(), failure.callback(), failure.exception().getClass());
    Repeats seen = repeats.computeIfAbsent(kind, _ -> new Repeats());
    Instant now = timers.now();
    if (now.isBefore(seen.quietUntil)) {
      seen.unlogged++;
      return;
    }
    String earlier = seen.unlogged == 0 ? "" : " (and " + seen.unlogged + " more since the last such line)";
    log.accept(failure.message() + earlier, failure.exception());
    seen.quietUntil = now.plus(QUIET_TIME);
    seen.unlogged = 0;
  }
}
