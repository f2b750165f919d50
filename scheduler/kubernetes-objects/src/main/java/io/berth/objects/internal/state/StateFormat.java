package io.berth.objects.internal.state;

import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.ModelJson;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A stored format: {@code {"version": 1, "parts": {NAME: [ENTRY, ...]}}} in gzip, whose checksum shows damage. An entry has the components
 * of its record, and none is null. Unknown parts and fields are ignored; any other change needs a new version.
 *
 * <p>Jackson is optional in this module, so only a scheduler that stores its state loads this class.
 */
public final class StateFormat {
  /** The key of the state in its ConfigMap. */
  public static final String KEY = "state.json.gz";

  /** Half of what a ConfigMap can hold. */
  public static final int MAX_BYTES = 512 * 1024;
  private static final int MAX_UNPACKED_BYTES = 16 * 1024 * 1024;
  private static final int VERSION = 1;
  private static final JsonMapper JSON = ModelJson.builder()
      .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES, DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
      .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

  private final JsonNode parts;

  private StateFormat(JsonNode parts) {
    this.parts = parts;
  }

  /** Returns the bytes of these parts. While they are too many, the largest part loses its first half, and the callback gets its name. */
  public static byte[] write(Map<String, List<?>> parts, Consumer<String> onShortened) {
    Map<String, List<?>> kept = new TreeMap<>(parts);
    kept.values().removeIf(List::isEmpty);
    while (true) {
      byte[] json = JSON.writeValueAsBytes(Map.of("version", VERSION, "parts", kept));
      byte[] packed = pack(json);
      if (packed.length <= MAX_BYTES && json.length <= MAX_UNPACKED_BYTES) {
        return packed;
      }
      var largest = Collections.max(kept.entrySet(), Comparator.comparingInt(part -> JSON.writeValueAsBytes(part.getValue()).length));
      List<?> entries = largest.getValue();
      largest.setValue(entries.subList((entries.size() + 1) / 2, entries.size()));
      onShortened.accept(largest.getKey());
    }
  }

  private static byte[] pack(byte[] json) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** Returns one part of a state for a program that only reads it, or throws IllegalArgumentException with the reason. */
  public static <T> List<T> entriesIn(ConfigMap stored, String part, Class<T> type) {
    byte[] bytes = bytesIn(stored);
    return bytes.length == 0 ? List.of() : read(bytes).entries(part, type);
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
    if (hasNullElement(parts.path(part))) {
      throw new IllegalArgumentException(invalid);
    }
    try {
      return parts.hasNonNull(part) ? JSON.readerForListOf(type).readValue(parts.get(part)) : List.of();
    } catch (JacksonException e) {
      throw new IllegalArgumentException(invalid, e);
    }
  }

  private static boolean hasNullElement(JsonNode node) {
    return node.valueStream().anyMatch(child -> (node.isArray() && child.isNull()) || hasNullElement(child));
  }
}
