package io.berth.whatif.internal.report;

import io.berth.framework.internal.ControlCharacters;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.StreamDataWriter;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.emitter.Emitter;
import org.snakeyaml.engine.v2.events.DocumentEndEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.ImplicitTuple;
import org.snakeyaml.engine.v2.events.MappingEndEvent;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceEndEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.events.StreamEndEvent;
import org.snakeyaml.engine.v2.events.StreamStartEvent;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;

/** Writes a tree of maps, lists, text, numbers and truth values as JSON or as YAML. It streams, since a mapper is slow to start. */
public final class TreeWriter {
  /** Text that needs no quotes. YAML 1.2 would allow more, which kubectl reads as a number, a date or a truth value. */
  private static final Pattern PLAIN = Pattern.compile("(?!(?i:yes|no|on|off|true|false|null)$)[A-Za-z][-\\w ./(),=]+(?<! )");

  private TreeWriter() {}

  public static void json(Object tree, PrintWriter out) {
    var escapes = new JsonEscapes(c -> !ControlCharacters.isPlain((char) c, false) || c == 0xfeff || c >= 0xfffe);
    try (JsonGenerator json = escapes.factory().createGenerator(new Indented(), out)) {
      write(tree, json);
    }
    out.append('\n');
  }

  public static void yaml(Map<String, ?> tree, PrintWriter out) {
    var escaping = new Escaping(out);
    var yaml = new Emitter(DumpSettings.builder().setSplitLines(false).setMaxSimpleKeyLength(1024).build(), escaping);
    yaml.emit(new StreamStartEvent());
    yaml.emit(new DocumentStartEvent(false, Optional.empty(), Map.of()));
    emit(tree, yaml);
    yaml.emit(new DocumentEndEvent(false));
    yaml.emit(new StreamEndEvent());
    escaping.flush();
    out.flush();
  }

  private static void emit(@Nullable Object value, Emitter out) {
    if (value instanceof Map<?, ?> map) {
      out.emit(new MappingStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
      map.forEach((key, item) -> {
        emit(String.valueOf(key), out);
        emit(item, out);
      });
      out.emit(new MappingEndEvent());
    } else if (value instanceof List<?> list) {
      out.emit(new SequenceStartEvent(Optional.empty(), Optional.empty(), true, FlowStyle.BLOCK));
      list.forEach(item -> emit(item, out));
      out.emit(new SequenceEndEvent());
    } else {
      ScalarStyle style = value instanceof String text && !PLAIN.matcher(text).matches() ? ScalarStyle.DOUBLE_QUOTED : ScalarStyle.PLAIN;
      out.emit(new ScalarEvent(Optional.empty(), Optional.empty(), new ImplicitTuple(true, true), String.valueOf(value), style));
    }
  }

  private static void write(@Nullable Object value, JsonGenerator out) {
    switch (value) {
      case Map<?, ?> map -> {
        out.writeStartObject();
        map.forEach((key, item) -> write(item, out.writeName(String.valueOf(key))));
        out.writeEndObject();
      }
      case List<?> list -> {
        out.writeStartArray();
        list.forEach(item -> write(item, out));
        out.writeEndArray();
      }
      case String text -> out.writeString(text);
      case Boolean truth -> out.writeBoolean(truth);
      case null -> out.writeNull();
      default -> out.writeNumber(value.toString());
    }
  }

  private static final class Indented extends ObjectWriteContext.Base {
    @Override
    public PrettyPrinter getPrettyPrinter() {
      var indenter = new DefaultIndenter("  ", "\n");
      Separators separators = Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER)
          .withObjectEmptySeparator("").withArrayEmptySeparator("");
      return new DefaultPrettyPrinter(separators).withObjectIndenter(indenter).withArrayIndenter(indenter);
    }
  }

  /** The library lets byte order marks and changes of direction through. They occur only in double quotes, where escapes are read. */
  private static final class Escaping implements StreamDataWriter {
    /** The library writes each word and each indentation by itself, and passing those on singly took a fifth of a dump's time. */
    private static final int CHUNK = 8_192;

    private final PrintWriter out;
    private final StringBuilder pending = new StringBuilder();

    Escaping(PrintWriter out) {
      this.out = out;
    }

    @Override
    public void write(String text) {
      pending.append(text);
      if (pending.length() >= CHUNK) {
        flush();
      }
    }

    @Override
    public void write(String text, int offset, int length) {
      write(text.substring(offset, offset + length));
    }

    @Override
    public void flush() {
      out.write(ControlCharacters.escapeLines(pending.toString()).replace("\ufeff", "\\ufeff"));
      pending.setLength(0);
    }
  }
}
