package io.berth.scheduler;

import io.berth.framework.Timers;
import io.berth.services.internal.guard.HandleGuard;
import io.berth.services.internal.guard.ThreadConfinement;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A scheduler's policy on misuse: warnings, or errors if it is {@linkplain SchedulerBuilder#strict strict}. Thread-safe. */
final class Guards {
  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);

  private final boolean strict;
  private final ThreadConfinement thread;
  private final Map<String, HandleGuard> byCaller = new ConcurrentHashMap<>();
  private final Set<String> failures = Collections.synchronizedSet(new LinkedHashSet<>());

  Guards(boolean strict, ThreadConfinement thread) {
    this.strict = strict;
    this.thread = thread;
  }

  /** Returns the caller's guard; a plugin has the same one in all profiles. */
  HandleGuard of(String caller) {
    return byCaller.computeIfAbsent(
        caller,
        name -> strict
            ? HandleGuard.failing(name, thread, failure -> failures.add(failure.getMessage()))
            : HandleGuard.warning(name, thread, LOG::warn));
  }

  Executor workExecutor(Executor executor) {
    return strict ? thread.foreign(executor) : executor;
  }

  Timers timers(Timers timers) {
    return strict ? thread.foreignTimers(timers) : timers;
  }

  /** Returns the receiver of wrong cached results, or {@code null} if the cache is not to be checked. */
  @Nullable Consumer<String> staleResults() {
    return strict ? failures::add : null;
  }

  List<String> failures() {
    return List.copyOf(failures);
  }
}
