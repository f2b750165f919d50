package io.berth.objects.internal.state;

import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.ModelJson;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A stored format: {@code {"version": 1, "parts": {NAME: [ENTRY, ...]}}} in gzip, whose checksum shows damage. An entry has the components
 * of its record, and none is null. Unknown parts and fields are ignored; a part that changes otherwise gets a new name.
 *
 * <p>A large state has a part as {@code "NAME.columns"} instead, with abbreviated entries in {@link Columns}. Every write replaces all
 * parts, also that of a version which ignores this name. So a state never has both forms, and no outdated form outlives a rollback.
 *
 * <p>Jackson is optional in this module, so only a scheduler that stores its state loads this class.
 */
public final class StateFormat {
  /** The key of the state in its ConfigMap. */
  public static final String KEY = "state.json.gz";

  /** A ConfigMap can hold 1,024 KiB. */
  public static final int MAX_BYTES = 1000 * 1024;
  /** Older versions discard a whole state that unpacks to more. */
  static final int MAX_UNPACKED_BYTES = 16 * 1024 * 1024;
  static final int VERSION = 1;
  static final String IN_COLUMNS = ".columns";
  static final JsonMapper JSON = ModelJson.builder()
      .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES, DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
      .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

  private final JsonNode parts;

  private StateFormat(JsonNode parts) {
    this.parts = parts;
  }

  /** Returns the bytes of these parts, as {@link StatePacker} describes. The callback gets the name of each part that loses entries. */
  public static byte[] write(List<StatePart.Content<?>> parts, Consumer<String> onShortened) {
    return StatePacker.pack(parts, onShortened);
  }

  /** Parses a state for a program that only reads it, or throws IllegalArgumentException with the reason. */
  public static StateFormat in(ConfigMap stored) {
    byte[] bytes = bytesIn(stored);
    return bytes.length == 0 ? new StateFormat(JSON.createObjectNode()) : read(bytes);
  }

  /** Returns the stored bytes, which are empty if there is no state. */
  public static byte[] bytesIn(ConfigMap stored) {
    Map<String, String> data = requireNonNullElse(stored.getBinaryData(), Map.of());
    return Base64.getDecoder().decode(requireNonNullElse(data.get(KEY), ""));
  }

  /** Parses stored bytes, or throws IllegalArgumentException with the reason. */
  public static StateFormat read(byte[] packed) {
    JsonNode root = unpack(packed);
    JsonNode version = root.path("version");
    if (version.isInt() && version.intValue() != VERSION) {
      throw new IllegalArgumentException("it has version " + version + ", and this scheduler reads version " + VERSION);
    }
    if (!version.isInt() || !root.path("parts").isObject()) {
      throw new IllegalArgumentException("it is damaged: it lacks its version or its parts");
    }
    return new StateFormat(root.path("parts"));
  }

  private static JsonNode unpack(byte[] packed) {
    try (var in = new GZIPInputStream(new ByteArrayInputStream(packed))) {
      byte[] json = in.readNBytes(MAX_UNPACKED_BYTES + 1);
      if (json.length > MAX_UNPACKED_BYTES) {
        throw new IllegalArgumentException("it is damaged: it unpacks to more than " + MAX_UNPACKED_BYTES + " bytes");
      }
      return JSON.readTree(json);
    } catch (IOException | JacksonException e) {
      throw new IllegalArgumentException("it is damaged: it is not valid JSON in gzip", e);
    }
  }

  /** Returns the entries of a part, or throws IllegalArgumentException with the reason. */
  public <T> List<T> entries(String part, Class<T> type) {
    String invalid = "it is damaged: the part " + part + " has an invalid entry";
    try {
      JsonNode entries = parts.has(part + IN_COLUMNS) ? Columns.toArray(parts.get(part + IN_COLUMNS)) : parts.path(part);
      if (hasNullElement(entries)) {
        throw new IllegalArgumentException("an array contains null");
      }
      return entries.isMissingNode() || entries.isNull() ? List.of() : JSON.readerForListOf(type).readValue(entries);
    } catch (JacksonException | IllegalArgumentException e) {
      throw new IllegalArgumentException(invalid, e);
    }
  }

  private static boolean hasNullElement(JsonNode node) {
    return node.valueStream().anyMatch(child -> (node.isArray() && child.isNull()) || hasNullElement(child));
  }
}
