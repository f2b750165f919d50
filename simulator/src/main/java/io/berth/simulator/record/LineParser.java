package io.berth.simulator.record;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Parses the lines of one recording. */
final class LineParser {
  private final ModelReader values = new ModelReader();

  /**
   * Returns the fields of a line, or {@code null} if it is not a JSON object. The field {@code object} is a model object if it has the
   * plain form and follows the name of a built-in kind, as in most lines that Berth writes. Otherwise it is a tree.
   */
  @Nullable Map<?, ?> parse(byte[] line) {
    try (JsonParser parser = values.open(line)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return null;
      }
      Map<String, Object> fields = new HashMap<>();
      Object value = null;
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        RecordedKind<?> recorded = name.equals("object") && value instanceof String kind ? RecordedKind.of(kind).orElse(null) : null;
        parser.nextToken();
        value = recorded == null ? plainValue(parser) : values.read(parser, recorded.kind().type());
        fields.put(name, value);
      }
      return parser.nextToken() == null ? fields : null;
    } catch (JacksonException | IllegalArgumentException e) {
      return tree(line);
    }
  }

  /** Reads a number, a truth value, a text or a list of texts. */
  private Object plainValue(JsonParser parser) {
    if (!parser.hasToken(JsonToken.START_ARRAY)) {
      JsonToken token = parser.currentToken();
      return values.read(parser, token.isNumeric() ? Long.class : token.isBoolean() ? Boolean.class : String.class);
    }
    List<Object> texts = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      texts.add(values.read(parser, String.class));
    }
    return texts;
  }

  private static @Nullable Map<?, ?> tree(byte[] line) {
    try {
      return RecordedKind.Json.MAPPER.readValue(new String(line, StandardCharsets.UTF_8), Map.class);
    } catch (JacksonException e) {
      return null;
    }
  }
}
