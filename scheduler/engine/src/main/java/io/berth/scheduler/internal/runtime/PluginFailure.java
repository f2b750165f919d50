package io.berth.scheduler.internal.runtime;

import io.berth.framework.Code;
import io.berth.framework.PluginFailedException;
import io.berth.framework.Status;
import io.berth.framework.internal.PluginExceptions;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** The one place where a plugin's exception becomes a status, and where an error gets its context. */
public final class PluginFailure {
  private static final String READ_ONLY =
      "probably from changing a borrowed object: pods, nodes and the objects of listers are read-only, so change a copy";

  private PluginFailure() {}

  /** Returns a plugin's answer. In Go {@code nil} means success; here it throws, so that the caller reports the plugin's failure. */
  public static <T> T answer(@Nullable T answer) {
    return Objects.requireNonNull(answer, "it returned null");
  }

  /** The error status for what a plugin threw, or completed a stage with. */
  public static Status of(String plugin, Throwable thrown) {
    Throwable cause = thrown;
    while ((cause instanceof CompletionException || cause instanceof ExecutionException) && cause.getCause() != null) {
      cause = cause.getCause();
    }
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    if (!(cause instanceof PluginFailedException || cause instanceof CancellationException)) {
      PluginExceptions.report(plugin, "an extension point", cause);
    }
    if (cause instanceof UnsupportedOperationException && cause.getMessage() == null) {
      return Status.error(cause).withReason(READ_ONLY);
    }
    return cause instanceof PluginFailedException failed ? failed.status() : Status.error(cause);
  }

  /** An error in front of whose message stands what was being done. */
  static Status wrap(String doing, Status status) {
    return wrap(doing, status, null);
  }

  /** As above, in the name of a plugin. */
  static Status wrap(String doing, Status status, @Nullable String plugin) {
    return new Status(Code.ERROR, List.of(doing + ": " + status.message()), plugin, status.cause());
  }

  /** {@code running Filter plugin "NodeName"}, as upstream writes it. */
  static String running(String point, String plugin) {
    return "running " + point + " plugin \"" + plugin + "\"";
  }
}
