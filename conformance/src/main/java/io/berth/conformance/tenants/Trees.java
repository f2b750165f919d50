package io.berth.conformance.tenants;

import io.berth.objects.internal.ModelJson;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Objects as JSON trees, which are written here without most of their quotes. */
final class Trees {
  private static final JsonMapper MAPPER =
      ModelJson.builder().enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES).build();

  private Trees() {}

  static ObjectNode of(String text) {
    return (ObjectNode) value(text);
  }

  static JsonNode value(String text) {
    return MAPPER.readTree(text);
  }

  static JsonNode ofBean(Object bean) {
    return MAPPER.valueToTree(bean);
  }

  static <T> T bean(JsonNode tree, Class<T> type) {
    return MAPPER.treeToValue(tree, type);
  }

  /** Returns a copy with further fields. */
  static ObjectNode merged(ObjectNode tree, String fields) {
    return MAPPER.readerForUpdating(tree.deepCopy()).readValue(fields);
  }
}
