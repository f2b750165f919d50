package io.berth.testserver;

import io.fabric8.zjsonpatch.JsonPatch;
import io.fabric8.zjsonpatch.JsonPatchException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * JSON patches (RFC 6902), merge patches (RFC 7386) and strategic merge patches. A strategic patch merges the lists of {@link #KEYS} and
 * the finalizers, and replaces other lists. Its directives, such as {@code $patch}, are refused.
 */
final class Patches {
  private static final String STRATEGIC = "application/strategic-merge-patch+json";

  /** The field that identifies an element, by the name of its list. */
  private static final Map<String, String> KEYS = Map.of("conditions", "type", "ownerReferences", "uid", "containers", "name",
      "initContainers", "name", "volumes", "name", "env", "name", "schedulingGates", "name", "resourceClaims", "name",
      "resourceClaimStatuses", "name", "volumeMounts", "mountPath");

  private Patches() {}

  /** Returns the patched object. The stored one may be modified. */
  static JsonNode apply(String contentType, ObjectNode stored, JsonNode patch, boolean isCustomResource) {
    if (isCustomResource && contentType.equals(STRATEGIC)) {
      throw new ApiException(415, "UnsupportedMediaType", "a custom resource has no strategic merge patch; use a JSON or merge patch");
    }
    try {
      return switch (contentType) {
        case "application/json-patch+json" -> JsonPatch.apply(patch, stored);
        case "application/merge-patch+json" -> merge(stored, patch, false);
        case STRATEGIC -> merge(stored, patch, true);
        default -> throw new ApiException(415, "UnsupportedMediaType",
            "the test server has no patches of type " + contentType + "; use a JSON, merge or strategic merge patch");
      };
    } catch (JsonPatchException e) {
      throw new ApiException(422, "Invalid", e.toString());
    }
  }

  private static JsonNode merge(JsonNode stored, JsonNode patch, boolean strategic) {
    if (!(patch instanceof ObjectNode changes)) {
      return patch;
    }
    ObjectNode merged = stored instanceof ObjectNode object ? object : changes.objectNode();
    for (Map.Entry<String, JsonNode> change : changes.properties()) {
      String name = change.getKey();
      if (strategic && name.startsWith("$")) {
        throw ApiException.badRequest("the test server has no directive " + name + "; use a JSON patch");
      }
      if (change.getValue().isNull()) {
        merged.remove(name);
      } else if (strategic && change.getValue().isArray() && (KEYS.containsKey(name) || name.equals("finalizers"))) {
        change.getValue().forEach(element -> mergeElement(merged.withArrayProperty(name), element, KEYS.get(name)));
      } else {
        merged.set(name, merge(merged.path(name), change.getValue(), strategic));
      }
    }
    return merged;
  }

  private static void mergeElement(ArrayNode list, JsonNode element, @Nullable String key) {
    for (int i = 0; i < list.size(); i++) {
      if (key == null ? list.get(i).equals(element) : list.get(i).path(key).equals(element.path(key))) {
        list.set(i, merge(list.get(i), element, true));
        return;
      }
    }
    list.add(merge(list.objectNode(), element, true));
  }
}
