package io.berth.app;

import io.berth.framework.internal.ControlCharacters;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Standard error for the log, whose messages quote objects of a cluster. It escapes control characters except line feeds and tabs. */
final class EscapingLog extends PrintStream {
  EscapingLog(PrintStream target) {
    super(target, true, StandardCharsets.UTF_8);
  }

  /** Writes the line in one piece. The command writes to the same file, and its lines would otherwise land before the line feed. */
  @Override
  public void println(@Nullable String line) {
    print(line + "\n");
  }

  @Override
  public void println(@Nullable Object line) {
    println(String.valueOf(line));
  }

  @Override
  public void print(@Nullable String text) {
    super.print(Arrays.stream(String.valueOf(text).split("\t", -1)).map(ControlCharacters::escapeLines).collect(Collectors.joining("\t")));
  }
}
