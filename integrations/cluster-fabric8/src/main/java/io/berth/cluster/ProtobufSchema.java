package io.berth.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.framework.cluster.ResourceKind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** The protobuf field numbers and types of the {@code resource.k8s.io/v1} kinds that carry opaque parameters. */
final class ProtobufSchema {
  /** The type of JSON that the API server stores and compares as bytes. */
  static final String OPAQUE = "RawExtension";

  private static final Map<String, List<Field>> MESSAGES = load();

  private ProtobufSchema() {}

  /** A field of a message. For a list or a map, {@code type} is that of the values. */
  record Field(String name, int number, String type, boolean isList, boolean isMap) {
    /** Returns whether JSON shows the members of this field in the enclosing object. */
    boolean isInline() {
      return type.equals("DeviceConfiguration");
    }

    /** Returns the JSON of this field; a missing node if it is not set. */
    JsonNode in(JsonNode object) {
      return isInline() ? object : object.path(name);
    }

    /** Returns the JSON of each value of this field, in the order of the wire. */
    List<JsonNode> valuesIn(JsonNode object) {
      JsonNode value = in(object);
      if (value.isMissingNode() || value.isNull()) {
        return List.of();
      }
      return isList || isMap ? List.copyOf(value.values()) : List.of(value);
    }
  }

  static boolean covers(ResourceKind<?> kind) {
    return kind.apiVersion().equals("resource.k8s.io/v1") && MESSAGES.containsKey(kind.kind());
  }

  /** Returns the fields of a message; none for a type that JSON shows as a single value. */
  static List<Field> fields(String type) {
    return MESSAGES.getOrDefault(type, List.of());
  }

  /** Returns the names of the object's members that the message does not have. */
  static Set<String> unknownMembers(String message, JsonNode object) {
    Set<String> names = new TreeSet<>(object.propertyNames());
    names.removeAll(List.of("apiVersion", "kind")); // in the envelope
    for (Field field : fields(message)) {
      (field.isInline() ? fields(field.type()) : List.of(field)).forEach(known -> names.remove(known.name()));
    }
    return names;
  }

  /** Returns whether a value survives being written as JSON: it has no opaque part, and no unknown field, which might be one. */
  static boolean survivesJson(String type, JsonNode value) {
    if (fields(type).isEmpty()) {
      return !type.equals(OPAQUE);
    }
    return unknownMembers(type, value).isEmpty()
        && fields(type).stream().allMatch(field -> field.valuesIn(value).stream().allMatch(each -> survivesJson(field.type(), each)));
  }

  private static Map<String, List<Field>> load() {
    try (InputStream in = ProtobufSchema.class.getResourceAsStream("resource-v1.fields")) {
      return new String(Objects.requireNonNull(in, "resource-v1.fields is missing from the jar").readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> List.of(line.split(" ")))
          .collect(Collectors.toUnmodifiableMap(line -> line.get(0), line -> line.stream().skip(1).map(ProtobufSchema::field).toList()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Field field(String text) {
    String[] parts = text.split(":", 3);
    String type = parts[2];
    return new Field(parts[0], Integer.parseInt(parts[1]), type.replaceFirst("^\\W+", ""), type.startsWith("[]"), type.startsWith("{}"));
  }
}
