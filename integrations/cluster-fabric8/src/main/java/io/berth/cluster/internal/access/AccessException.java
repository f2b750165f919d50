package io.berth.cluster.internal.access;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.ControlCharacters;
import java.io.IOException;

/** A cluster cannot be reached with the given settings. The message names the cause and a way out, and contains no secret. */
public final class AccessException extends IOException {
  private static final long serialVersionUID = 1;

  AccessException(String message) {
    super(ControlCharacters.escapeLine(message));
  }

  /** Returns the innermost message of a failure, on one line. */
  static String reason(Throwable failure) {
    String message = failure.toString();
    for (Throwable t = failure; t != null; t = t.getCause()) {
      message = requireNonNullElse(t.getMessage(), message);
    }
    return message.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
