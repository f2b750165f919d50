package io.berth.simulator.record;

import io.berth.framework.cluster.ResourceKind;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Writes a recording: lines of JSON, compressed; a header, the objects, the changes, and a last line without which it is incomplete. */
final class RecordingWriter {

  private final Writer out;
  private final boolean live;
  private long lines;

  /** The header of a live recording has the number of initial objects, after which it plays even without its last line. */
  RecordingWriter(OutputStream out, boolean live) throws IOException {
    this.out = new BufferedWriter(new OutputStreamWriter(new GZIPOutputStream(out, true), StandardCharsets.UTF_8));
    this.live = live;
  }

  void header(Instant start, boolean anonymised, List<RecordedKind<?>> recorded, int initialObjects) throws IOException {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("berthRecording", Recording.VERSION);
    line.put("start", start.toString());
    line.put("anonymised", anonymised);
    line.put("kinds", Stream.concat(RecordedKind.ALL.stream(), recorded.stream()).map(each -> each.kind().toString()).distinct().toList());
    if (live) {
      line.put(RecordingReader.PLAYS_AFTER, initialObjects);
    }
    write(line);
  }

  void initial(ResourceKind<?> kind, Object tree) throws IOException {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("initial", kind.toString());
    line.put("object", tree);
    write(line);
  }

  void change(Duration at, Recording.Type type, ResourceKind<?> kind, Object tree) throws IOException {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("at", at.toNanos());
    line.put(type.name().toLowerCase(Locale.ROOT), kind.toString());
    line.put("object", tree);
    write(line);
  }

  /** Writes out the lines so far, so that they can be decompressed. */
  void flush() throws IOException {
    out.flush();
  }

  /** The end of the file; with a time, its last line before it. */
  void end(@Nullable Duration at) throws IOException {
    try (out) {
      if (at == null) {
        return;
      }
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("at", at.toNanos());
      line.put("end", lines);
      write(line);
    }
  }

  private void write(Map<String, Object> line) throws IOException {
    out.write(RecordedKind.Json.MAPPER.writeValueAsString(line));
    out.write('\n');
    lines++;
  }
}
