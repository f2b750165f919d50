package io.berth.app.internal.server;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;
import org.slf4j.event.Level;

/** Gives the lines that a command prints the format of the log. Thread-safe. */
final class MessageWriter extends Writer {
  static final String TIME_PATTERN = "yyyy-MM-dd'T'HH:mm:ss.SSSXXX";
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(TIME_PATTERN, Locale.ROOT).withZone(ZoneId.systemDefault());

  /** The lines that scripts wait for, which have no time in text: the end of the start-up, and an error that ends the command. */
  private static final Pattern VERBATIM = Pattern.compile("error: |berth: (serving|reviewing|ready)");

  private final PrintWriter target;
  private final boolean json;
  private final InstantSource clock;
  private final StringBuilder line = new StringBuilder();

  MessageWriter(PrintWriter target, boolean json, InstantSource clock) {
    this.target = target;
    this.json = json;
    this.clock = clock;
  }

  @Override
  public synchronized void write(char[] characters, int offset, int length) {
    for (int i = offset; i < offset + length; i++) {
      if (characters[i] == '\n') {
        target.println(format(line.toString().stripTrailing()));
        target.flush();
        line.setLength(0);
      } else {
        line.append(characters[i]);
      }
    }
  }

  private String format(String text) {
    Level level = text.startsWith("error: ") ? Level.ERROR : text.startsWith("warning: ") ? Level.WARN : Level.INFO;
    if (json) {
      return JsonLine.of(clock.instant(), level, "berth", text.replaceFirst("^(error|warning|berth): ", ""), null);
    }
    return VERBATIM.matcher(text).lookingAt() ? text : TIME.format(clock.instant()) + " " + text;
  }

  @Override
  public void flush() {
    target.flush();
  }

  @Override
  public void close() {
    flush();
  }
}
