package io.berth.scheduler.internal.runtime;

import io.berth.framework.Plugin;
import io.berth.framework.Timers;
import io.berth.framework.internal.BuiltInPlugin;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports plugins that occupy the scheduler's thread for long. It samples the thread from a timer, so plugin calls are not timed and a
 * call that never returns is reported too. One sample runs at a time.
 *
 * <p>A plugin's first calls load classes and run interpreted, which takes seconds in a throttled process. That happens whenever the plugin
 * is first used, for example when a standby is elected. So a plugin that computes is not blamed for a minute after it is first seen in a
 * slow task. A plugin that sleeps, or waits for a lock or the network, is blamed at once. So is one in a task of ten
 * seconds, since the liveness probe is then about to end the process.
 */
public final class BlockedThreadWatchdog {
  private static final Duration PERIOD = Duration.ofMillis(250);

  /** A call of one second shows in this many stacks; none is taken when a task is first seen, since that pauses the thread. */
  private static final int STACKS_FOR_A_PLUGIN = 3;

  private static final int STACKS_FOR_OTHER_CODE = 19;
  private static final Pattern CLASS_LOADING = Pattern.compile("<clinit>|loadClass|linkCallSite");
  private static final Pattern NETWORK = Pattern.compile("(sun\\.nio\\.ch|java\\.net)\\..*");

  private static final Duration WARM_UP = Duration.ofMinutes(1);
  private static final Duration QUIET_TIME = Duration.ofMinutes(1);
  private static final Duration STUCK_AFTER = Duration.ofSeconds(10);
  /** A task that advances counts as stuck only after this time, in case it is in an endless loop. */
  private static final Duration LONGEST_TASK = Duration.ofMinutes(5);
  private static final String ADVICE = " Read from a lister, or move the slow call into handle.blocking(...) in Permit or PreBind";

  private final SchedulingThread thread;
  private final Timers timers;
  private final Consumer<String> log;
  private final PluginClasses plugins;
  private final PluginClasses customPlugins;
  private final Supplier<String> search;
  private final LongSupplier progress;
  private final Map<String, Instant> quietUntil = new HashMap<>();
  private final Map<String, Instant> warmFrom = new HashMap<>();
  private final Map<String, Integer> stacksInTask = new HashMap<>();
  private long task;
  private int samples;
  private long lastProgress;
  /** How long the sampled task had run when it was last seen to advance. */
  private Duration advancedAfter = Duration.ZERO;
  private Timers.@Nullable Timer timer;
  private boolean closed;

  /**
   * Creates a watchdog that is not started. The timers must run their tasks on another thread than the scheduler's.
   *
   * @param search returns the name of the search that occupies the thread, or the empty string
   * @param progress returns a number that changes while a search advances
   */
  public BlockedThreadWatchdog(SchedulingThread thread, Timers timers, Collection<Plugin> plugins, Supplier<String> search,
      LongSupplier progress, Consumer<String> log) {
    this.search = search;
    this.progress = progress;
    this.thread = thread;
    this.timers = timers;
    this.log = log;
    this.plugins = new PluginClasses(plugins);
    this.customPlugins = new PluginClasses(plugins.stream().filter(BuiltInPlugin::isCustom).toList());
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

  /**
   * Returns the message for a liveness probe while one task has not advanced for ten seconds. A task advances while it runs trials, or
   * computes outside of users' plugins. One that is only slow, as on a large cluster or in a throttled process, is no reason for a restart,
   * after which it would run again. Any thread.
   */
  public Optional<String> stuck() {
    Thread busy = thread.busyThread();
    Duration time = thread.busyFor();
    if (busy == null || (time.minus(advancedAfter()).compareTo(STUCK_AFTER) < 0 && time.compareTo(LONGEST_TASK) < 0)) {
      return Optional.empty();
    }
    String running = search.get();
    List<StackTraceElement> stack = List.of(busy.getStackTrace());
    String culprit = !running.isEmpty() ? "; it is stuck in " + running
        : loadsClasses(stack) ? "; it is loading classes"
            : stack.stream().map(plugins::pluginOf).filter(name -> !name.isEmpty()).findFirst()
                .map(name -> "; it is stuck in plugin " + name).orElse("");
    return Optional.of("the scheduler's thread has not answered for " + time.toSeconds() + " s" + culprit);
  }

  private synchronized Duration advancedAfter() {
    return thread.tasksStarted() == task ? advancedAfter : Duration.ZERO;
  }

  private synchronized void sample() {
    long current = thread.tasksStarted();
    Thread busy = thread.busyThread();
    samples = current == task ? samples + 1 : 1;
    task = current;
    long earlierProgress = lastProgress;
    lastProgress = progress.getAsLong();
    if (samples == 1) {
      stacksInTask.clear();
      advancedAfter = Duration.ZERO;
    } else if (busy != null) {
      boolean advances = lastProgress != earlierProgress;
      List<StackTraceElement> stack = List.of(busy.getStackTrace());
      boolean waits = busy.getState() != Thread.State.RUNNABLE || waitsForNetwork(stack);
      if (advances || !(waits || isInCustomPlugin(stack))) {
        advancedAfter = thread.busyFor();
      }
      if (thread.tasksStarted() == current && !loadsClasses(stack)) {
        inspect(stack, waits, advances);
      }
    }
    start();
  }

  private boolean isInCustomPlugin(List<StackTraceElement> stack) {
    return stack.stream().anyMatch(frame -> !customPlugins.pluginOf(frame).isEmpty());
  }

  private static boolean loadsClasses(List<StackTraceElement> stack) {
    return stack.stream().anyMatch(frame -> CLASS_LOADING.matcher(frame.getMethodName()).matches());
  }

  /** Java reports such a thread as runnable. */
  private static boolean waitsForNetwork(List<StackTraceElement> stack) {
    return !stack.isEmpty() && stack.get(0).isNativeMethod() && NETWORK.matcher(stack.get(0).getClassName()).matches();
  }

  private boolean isWarm(String plugin) {
    Instant now = timers.now();
    return !now.isBefore(warmFrom.computeIfAbsent(plugin, _ -> now.plus(WARM_UP)));
  }

  /**
   * Blames a search, which calls many plugins, or else the innermost plugin: a PostFilter plugin may be running another plugin's Filter.
   * While trials advance, a built-in plugin is not blamed, since it is only called often.
   */
  private void inspect(List<StackTraceElement> stack, boolean waits, boolean advances) {
    String running = search.get();
    if (!running.isEmpty()) {
      report(running, STACKS_FOR_A_PLUGIN, "", stack);
      return;
    }
    for (int i = 0; i < stack.size(); i++) {
      String plugin = (advances ? customPlugins : plugins).pluginOf(stack.get(i));
      if (!plugin.isEmpty()) {
        if (isWarm(plugin) || waits || PERIOD.multipliedBy(samples).compareTo(STUCK_AFTER) >= 0) {
          report("plugin " + plugin, STACKS_FOR_A_PLUGIN, ADVICE, stack.subList(0, i + 1));
        }
        return;
      }
    }
    report(advances ? "a search" : "a task", STACKS_FOR_OTHER_CODE, advances ? "" : ADVICE, stack);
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
