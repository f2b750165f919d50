package io.berth.framework.internal;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parses the times in an object's fields. A valid object may have one that Java rejects, since RFC 3339 allows larger offsets. */
public final class Timestamps {
  private Timestamps() {}

  /** Returns the time, unless it is absent or invalid. */
  public static Optional<Instant> parse(@Nullable String text) {
    try {
      return Optional.ofNullable(text).map(Instant::parse);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
