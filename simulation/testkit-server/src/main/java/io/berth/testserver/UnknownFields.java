package io.berth.testserver;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields of a custom resource that its class lacks. A real server keeps what the kind's definition allows, whatever class a client
 * uses. They are stored by JSON pointer in an extra property of the metadata, so that a change of them is a new version of the object.
 * Clients never see that property.
 */
final class UnknownFields {
  private static final String PROPERTY = "unknownFields";

  private UnknownFields() {}

  /** Stores in an object the fields of its request that its own JSON lacks. */
  static void keep(HasMetadata object, ObjectNode request, ObjectNode known) {
    Map<String, JsonNode> unknown = new TreeMap<>();
    collect(JsonPointer.empty(), request.deepCopy().without("metadata"), known, unknown);
    if (!unknown.isEmpty()) {
      object.getMetadata().setAdditionalProperty(PROPERTY, JsonMapper.shared().writeValueAsString(unknown));
    }
  }

  private static void collect(JsonPointer path, JsonNode given, JsonNode known, Map<String, JsonNode> unknown) {
    if (known.isMissingNode() && !given.isNull()) {
      unknown.put(path.toString(), given);
    } else if (given.isArray()) {
      for (int i = 0; i < given.size(); i++) {
        collect(path.appendIndex(i), given.path(i), known.path(i), unknown);
      }
    } else {
      given.properties()
          .forEach(field -> collect(path.appendProperty(field.getKey()), field.getValue(), known.path(field.getKey()), unknown));
    }
  }

  /** Returns the stored form of an object's unknown fields, which is equal for equal fields. */
  static @Nullable Object of(HasMetadata object) {
    return object.getMetadata().getAdditionalProperties().get(PROPERTY);
  }

  /** Moves the unknown fields in an object's JSON back to their places, unless a later write has removed or filled the place. */
  static ObjectNode restore(ObjectNode object) {
    JsonNode stored = object.withObjectProperty("metadata").remove(PROPERTY);
    if (stored != null) {
      JsonMapper.shared().readTree(stored.asString()).properties().forEach(field -> {
        JsonPointer path = JsonPointer.compile(field.getKey());
        if (object.at(path.head()) instanceof ObjectNode parent) {
          parent.putIfAbsent(path.last().getMatchingProperty(), field.getValue());
        }
      });
    }
    return object;
  }
}
