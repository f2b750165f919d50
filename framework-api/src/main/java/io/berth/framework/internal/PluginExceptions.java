package io.berth.framework.internal;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The way from a caught exception of a plugin to the test or simulation that runs the scheduler. A scheduler survives such exceptions, so
 * without this a broken Filter would look like a pod that does not fit. Plugins run in tasks of the scheduler's thread, and each task
 * names its listener, so that the many places that catch need no reference to it.
 */
public final class PluginExceptions {
  private static final ThreadLocal<@Nullable Consumer<Throwable>> LISTENER = new ThreadLocal<>();

  private PluginExceptions() {}

  /** Runs a task, and passes the exceptions that are reported meanwhile on this thread to the listener. */
  public static void reportingTo(Consumer<Throwable> listener, Runnable task) {
    Consumer<Throwable> outer = LISTENER.get();
    LISTENER.set(listener);
    try {
      task.run();
    } finally {
      LISTENER.set(outer);
    }
  }

  /** Reports an exception that was caught. The caller still logs it, or turns it into a status. */
  public static void report(Throwable thrown) {
    Consumer<Throwable> listener = LISTENER.get();
    if (listener != null) {
      listener.accept(thrown);
    }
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
