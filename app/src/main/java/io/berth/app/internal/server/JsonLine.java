package io.berth.app.internal.server;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The JSON form of a log entry. The fields are named as in Go's {@code log/slog}. */
final class JsonLine {
  private JsonLine() {}

  static String of(Instant time, Level level, String logger, @Nullable String message, @Nullable Throwable error) {
    ObjectNode entry = JsonMapper.shared().createObjectNode()
        .put("time", time.truncatedTo(ChronoUnit.MILLIS).toString())
        .put("level", level.name())
        .put("logger", logger)
        .put("msg", message);
    if (error != null) {
      var trace = new StringWriter();
      error.printStackTrace(new PrintWriter(trace));
      entry.put("err", trace.toString());
    }
    return entry.toString();
  }
}
