package io.berth.simulator.record;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.deser.jdk.StringDeserializer;
import tools.jackson.databind.module.SimpleModule;

/** Parses the lines of one recording. Its objects share equal strings, since most of each is repeated from an earlier line. */
final class LineParser {
  private final ObjectMapper mapper =
      RecordedKind.Json.MAPPER.rebuild().addModule(new SimpleModule().addDeserializer(String.class, new SharedStrings())).build();

  /**
   * Returns the fields of a line, or {@code null} if it is not a JSON object. The field {@code object} is a model object if it is valid and
   * follows the name of a built-in kind, as in every line that Berth writes. Otherwise it is a tree.
   */
  @Nullable Map<?, ?> parse(String line) {
    try (JsonParser parser = mapper.createParser(line)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return null;
      }
      Map<String, Object> fields = new HashMap<>();
      Object value = null;
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        RecordedKind<?> recorded = name.equals("object") && value instanceof String kind ? RecordedKind.of(kind).orElse(null) : null;
        Class<?> type = recorded == null ? Object.class : recorded.kind().type();
        parser.nextToken();
        value = parser.readValueAs(type);
        fields.put(name, value);
      }
      return parser.nextToken() == null ? fields : null;
    } catch (JacksonException | IllegalArgumentException e) {
      return tree(line);
    }
  }

  private @Nullable Map<?, ?> tree(String line) {
    try {
      return mapper.readValue(line, Map.class);
    } catch (JacksonException e) {
      return null;
    }
  }

  private static final class SharedStrings extends StringDeserializer {
    private final Map<String, String> known = new HashMap<>();

    @Override
    public String deserialize(JsonParser parser, DeserializationContext context) {
      return known.computeIfAbsent(super.deserialize(parser, context), text -> text);
    }
  }
}
