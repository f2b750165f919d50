package io.berth.scheduler.internal.runtime;

import io.berth.framework.Plugin;
import io.berth.framework.Timers;
import io.berth.framework.disruption.internal.RunningSearch;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports plugins that occupy the scheduler's thread for long. It samples the thread from a timer, so plugin calls are not timed and a
 * call that never returns is reported too. One sample runs at a time.
 */
public final class BlockedThreadWatchdog {
  private static final Duration PERIOD = Duration.ofMillis(250);

  /** A call of one second shows in this many stacks; none is taken when a task is first seen, since that pauses the thread. */
  private static final int STACKS_FOR_A_PLUGIN = 3;

  private static final int STACKS_FOR_OTHER_CODE = 19;
  private static final Pattern CLASS_LOADING = Pattern.compile("<clinit>|loadClass|linkCallSite");

  private static final Duration QUIET_TIME = Duration.ofMinutes(1);
  private static final Duration STUCK_AFTER = Duration.ofSeconds(10);
  private static final String ADVICE = " Read from a lister, or move the slow call into handle.blocking(...) in Permit or PreBind";

  private final SchedulingThread thread;
  private final Timers timers;
  private final Consumer<String> log;
  private final PluginClasses plugins;
  private final RunningSearch search;
  private final Map<String, Instant> quietUntil = new HashMap<>();
  private final Map<String, Integer> stacksInTask = new HashMap<>();
  private long task;
  private int samples;
  private Timers.@Nullable Timer timer;
  private boolean closed;

  /** Creates a watchdog that is not started. The timers must run their tasks on another thread than the scheduler's. */
  public BlockedThreadWatchdog(SchedulingThread thread, Timers timers, Collection<Plugin> plugins, RunningSearch search,
      Consumer<String> log) {
    this.search = search;
    this.thread = thread;
    this.timers = timers;
    this.log = log;
    this.plugins = new PluginClasses(plugins);
  }

  /** Starts sampling. */
  public synchronized void start() {
    if (!closed) {
      timer = timers.schedule(PERIOD, this::sample);
    }
  }

  /** Stops sampling for good. */
  public synchronized void close() {
    closed = true;
    if (timer != null) {
      timer.cancel();
    }
  }

  /** Returns the message for a liveness probe while one task has run for ten seconds. It needs no samples. Any thread. */
  public Optional<String> stuck() {
    Thread busy = thread.busyThread();
    Duration time = thread.busyFor();
    if (busy == null || time.compareTo(STUCK_AFTER) < 0) {
      return Optional.empty();
    }
    String running = search.name();
    String culprit = !running.isEmpty() ? "; it is stuck in " + running
        : Stream.of(busy.getStackTrace()).map(plugins::pluginOf).filter(name -> !name.isEmpty()).findFirst()
            .map(name -> "; it is stuck in plugin " + name).orElse("");
    return Optional.of("the scheduler's thread has not answered for " + time.toSeconds() + " s" + culprit);
  }

  private synchronized void sample() {
    long current = thread.tasksStarted();
    Thread busy = thread.busyThread();
    samples = current == task ? samples + 1 : 1;
    task = current;
    if (samples == 1) {
      stacksInTask.clear();
    } else if (busy != null) {
      List<StackTraceElement> stack = List.of(busy.getStackTrace());
      // The first cycles of a throttled process spend seconds loading classes.
      if (thread.tasksStarted() == current && stack.stream().noneMatch(frame -> CLASS_LOADING.matcher(frame.getMethodName()).matches())) {
        inspect(stack);
      }
    }
    start();
  }

  /** Blames a search, which calls many plugins, or else the innermost plugin: a PostFilter plugin may be running another plugin's Filter. */
  private void inspect(List<StackTraceElement> stack) {
    String running = search.name();
    if (!running.isEmpty()) {
      report(running, STACKS_FOR_A_PLUGIN, "", stack);
      return;
    }
    for (int i = 0; i < stack.size(); i++) {
      String plugin = plugins.pluginOf(stack.get(i));
      if (!plugin.isEmpty()) {
        report("plugin " + plugin, STACKS_FOR_A_PLUGIN, ADVICE, stack.subList(0, i + 1));
        return;
      }
    }
    report("a task", STACKS_FOR_OTHER_CODE, ADVICE, stack);
  }

  private void report(String culprit, int threshold, String advice, List<StackTraceElement> stack) {
    Instant now = timers.now();
    if (stacksInTask.merge(culprit, 1, Integer::sum) < threshold || now.isBefore(quietUntil.getOrDefault(culprit, Instant.MIN))) {
      return;
    }
    quietUntil.values().removeIf(now::isAfter);
    quietUntil.put(culprit, now.plus(QUIET_TIME));
    log.accept(
        culprit + " is blocking the scheduler's thread, which has been busy for about " + GoDuration.format(PERIOD.multipliedBy(samples))
            + "; no other pod is scheduled meanwhile." + advice
            + stack.stream().map(frame -> "\n\tat " + frame).collect(Collectors.joining()));
  }
}
