package io.berth.objects.internal;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/** Describes a failure of a file in the words of the user rather than of the Java library. */
public final class IoErrors {

  private IoErrors() {}

  /** For instance {@code no permission for dir/secret}. */
  public static String describe(Exception e) {
    Throwable cause = e instanceof UncheckedIOException unchecked && unchecked.getCause() != null ? unchecked.getCause() : e;
    return switch (cause) {
      case AccessDeniedException denied -> "no permission for " + denied.getFile();
      case NoSuchFileException missing -> missing.getFile() + " does not exist";
      case FileSystemLoopException loop -> loop.getFile() + " leads back to a directory above it";
      case FileSystemException other -> other.getFile() + ": " + orElse(other.getReason(), "input or output error");
      default -> orElse(cause.getMessage(), "input or output error");
    };
  }

  private static String orElse(@Nullable String text, String otherwise) {
    return text == null || text.isEmpty() ? otherwise : text;
  }
}
