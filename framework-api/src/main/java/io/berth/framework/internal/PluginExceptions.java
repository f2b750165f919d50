package io.berth.framework.internal;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Code;
import io.berth.framework.Status;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The guard around calls of a user's code. It catches the exception, reports it in the plugin's name, and lets the caller go on with a safe
 * answer. An {@link Error} passes.
 *
 * <p>For example, a pod handler throws while the engine records a bound pod. The handler was wrapped by {@link #guarding}, so the other
 * handlers are still called and the cache counts the pod. A victim rule is called through {@link #get}, and its failure becomes a refusal.
 * Calls that are made for each node catch by themselves, to allocate nothing, and call {@link #report}.
 *
 * <p>Plugins run in tasks of the scheduler's thread, and each task names the listener for its failures, so callers need no reference to it.
 */
public final class PluginExceptions {
  /** The callback of an informer or a watch. */
  public static final String EVENT_HANDLER = "an event handler";

  /** A callback of {@link io.berth.framework.PreemptionExtensions}, or a rule that it returns. */
  public static final String EVICTION_RULE = "an eviction rule";

  /** A callback for a pod that a trial places or removes. */
  public static final String TRIAL_STEP = "a step of a trial";

  /** The callback of a {@link io.berth.framework.SnapshotListener}. */
  public static final String SNAPSHOT_LISTENER = "a snapshot listener";

  private static final ThreadLocal<Consumer<Failure>> LISTENER = ThreadLocal.withInitial(() -> PluginExceptions::log);

  /**
   * One failed call.
   *
   * @param plugin the plugin's name, or empty if it is unknown
   * @param callback the method, or the kind of callback in words
   */
  public record Failure(String plugin, String callback, Throwable exception) {
    /** Returns the text for a log or a pod's condition. */
    public String message() {
      return (plugin.isEmpty() ? callback + " failed" : "plugin " + plugin + " failed in " + callback) + ": "
          + Status.error(exception).message();
    }

    public Status status() {
      return new Status(Code.ERROR, List.of(message()), plugin.isEmpty() ? null : plugin, exception);
    }
  }

  private PluginExceptions() {}

  /** Runs a callback that has no result. Returns success, or an error that names the plugin. */
  public static Status run(String plugin, String callback, Runnable call) {
    try {
      call.run();
      return Status.SUCCESS;
    } catch (Exception e) {
      return report(plugin, callback, e).status();
    }
  }

  /** Returns the result of a callback, or the fallback if it throws or returns {@code null}. */
  public static <T> T get(String plugin, String callback, Supplier<T> call, Function<Failure, T> fallback) {
    try {
      return requireNonNull(call.get(), "it returned null");
    } catch (Exception e) {
      return fallback.apply(report(plugin, callback, e));
    }
  }

  /** Returns the result of a callback that need not have one, or {@code null} if it throws. */
  public static <T> @Nullable T getOrNull(String plugin, String callback, Supplier<@Nullable T> call) {
    try {
      return call.get();
    } catch (Exception e) {
      report(plugin, callback, e);
      return null;
    }
  }

  /**
   * Returns a view of a listener that guards each of its methods. Views of equal listeners are equal.
   *
   * @param type a public interface whose methods have no results
   */
  @SuppressWarnings("unchecked") // L differs from the type only by its type arguments
  public static <L> L guarding(String plugin, String callback, Class<? super L> type, L listener) {
    return (L) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new Guarded(plugin, callback, listener));
  }

  private record Guarded(String plugin, String callback, Object listener) implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] args) throws IllegalAccessException {
      if (method.getName().equals("equals")) {
        return args[0] instanceof Proxy other && equals(Proxy.getInvocationHandler(other));
      }
      try {
        return method.invoke(listener, args);
      } catch (InvocationTargetException e) {
        if (e.getTargetException() instanceof Error error) {
          throw error;
        }
        report(plugin, callback, e.getTargetException());
        return null;
      }
    }
  }

  /** Reports an exception that the caller has caught. The caller does not log it. */
  public static Failure report(String plugin, String callback, Throwable thrown) {
    var failure = new Failure(plugin, callback, thrown);
    listener().accept(failure);
    return failure;
  }

  /** Runs a task, and passes the failures that are reported meanwhile on this thread to the listener. */
  public static void reportingTo(Consumer<Failure> listener, Runnable task) {
    Consumer<Failure> outer = listener();
    LISTENER.set(listener);
    try {
      task.run();
    } finally {
      LISTENER.set(outer);
    }
  }

  /** Returns the listener of the current task. Outside a task, failures are only logged. */
  public static Consumer<Failure> listener() {
    return LISTENER.get();
  }

  private static void log(Failure failure) {
    LoggerFactory.getLogger(PluginExceptions.class).error("{}", failure.message(), failure.exception());
  }

  /** Returns one line with the plugin, which may be unknown and empty, the exception, and its first place outside of the JDK. */
  public static String describe(String plugin, Throwable thrown) {
    String place = Stream.of(thrown.getStackTrace()).filter(frame -> !frame.getClassName().matches("(java|jdk)\\..*")).findFirst()
        .map(frame -> ", at " + frame.getFileName() + ":" + frame.getLineNumber()).orElse("");
    return (plugin.isEmpty() ? "a plugin" : "plugin " + plugin) + " threw " + thrown + place;
  }

  /** Returns the stack trace without the frames of the JDK and of JUnit. */
  public static String trace(Throwable thrown) {
    var text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return text.toString().replaceAll("(?m)^\\s+at (java\\.base/|org\\.junit\\.).*\\R", "");
  }
}
