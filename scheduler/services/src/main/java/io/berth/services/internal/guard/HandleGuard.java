package io.berth.services.internal.guard;

import io.berth.framework.PodNominator;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.usage.Usage;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Detects a caller's misuse of a handle, and says what is wrong, where, and what to do. Thread-safe. */
public final class HandleGuard {
  private static final Pattern FORWARDERS =
      Pattern.compile(
          "java\\..*|io\\.berth\\..*\\.(guard\\.\\w+|\\w*Handle|\\w+Planning|FakeChecks|Lister|Scheduler|Engine|QueueView)(\\$.*)?");

  /** The calls that a program makes. It has no handle, so its remedy differs from a plugin's. */
  private static final Pattern PROGRAM_CALLS = Pattern.compile("(Scheduler|QueueView)\\..*");

  private final String caller;
  private final ThreadConfinement thread;
  private final Consumer<String> sink;
  private final boolean once;
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  private HandleGuard(String caller, ThreadConfinement thread, Consumer<String> sink, boolean once) {
    this.caller = caller;
    this.thread = thread;
    this.sink = sink;
    this.once = once;
  }

  /** Returns a guard that lets every call pass, and reports each kind of misuse once. The caller is named like {@code plugin Quota}. */
  public static HandleGuard warning(String caller, ThreadConfinement thread, Consumer<String> log) {
    return new HandleGuard(caller, thread, log, true);
  }

  /** Returns a guard that throws on every misuse. It records the exception first, since a future or the engine may swallow it. */
  public static HandleGuard failing(String caller, ThreadConfinement thread, Consumer<IllegalStateException> recorder) {
    Consumer<String> sink =
        message -> {
          IllegalStateException failure = new IllegalStateException(message);
          recorder.accept(failure);
          throw failure;
        };
    return new HandleGuard(caller, thread, sink, false);
  }

  /** Reports the call unless it is made on the scheduler's thread. */
  public void checkThread(String call) {
    String foreign = thread.foreignCaller();
    if (foreign != null && isDue("thread")) {
      String remedy = PROGRAM_CALLS.matcher(call).matches() ? "scheduler.call(...)" : "schedulingExecutor().execute(...)";
      sink.accept(
          caller + " called " + call + " from " + foreign + callSite() + ". That is safe on the scheduler's thread only: "
              + "wrap the call in " + remedy);
    }
  }

  /** Reports that a lister or informer was requested after the plugins were created. */
  public void lateLister(ResourceKind<?> kind) {
    if (isDue("lister")) {
      sink.accept(
          caller + " asked for a lister of " + kind + " after the start" + callSite() + ". Watches are opened at the start, so this "
              + "lister may stay empty: ask for it in the plugin's constructor and keep it in a field");
    }
  }

  /** Returns a view of the informer that checks the thread of each call. */
  public <T> Informer<T> guard(Informer<T> informer) {
    return new GuardedInformer<>(informer, this);
  }

  /** Returns a view of the nominator that checks the thread of each call. */
  public PodNominator guard(PodNominator nominator) {
    return new GuardedNominator(nominator, this);
  }

  /** Returns a view of the books that checks the thread of each call. */
  public <K> Usage<K> guard(Usage<K> usage) {
    return new GuardedUsage<>(usage, this);
  }

  private boolean isDue(String misuse) {
    return !once || reported.add(misuse);
  }

  /** The first frame outside the JDK and outside the classes that pass a call on to this guard. */
  private static String callSite() {
    return StackWalker.getInstance()
        .walk(frames -> frames.filter(frame -> !FORWARDERS.matcher(frame.getClassName()).matches()).findFirst())
        .map(frame -> ", at " + frame)
        .orElse("");
  }
}
