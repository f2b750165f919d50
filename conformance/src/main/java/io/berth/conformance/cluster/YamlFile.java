package io.berth.conformance.cluster;

import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A shipped configuration or values file that a check adapts. Unlike an edit of its text, this does not depend on the file's layout.
 *
 * @param root the parsed file, which the caller may change
 */
record YamlFile(ObjectNode root) {
  static YamlFile read(Path file) throws IOException {
    return new YamlFile(parse(Files.readString(file)));
  }

  static ObjectNode parse(String yaml) {
    return JsonMapper.shared().valueToTree(new KubernetesSerialization().unmarshal("---\n" + yaml, Map.class));
  }

  /** Returns the arguments of a plugin in the first profile, which it adds if the file has none. */
  ObjectNode argsOf(String plugin) {
    ArrayNode entries = root.findPath("profiles").get(0).withArrayProperty("pluginConfig");
    JsonNode entry = entries.valueStream().filter(each -> each.path("name").asString("").equals(plugin)).findFirst()
        .orElseGet(() -> entries.addObject().put("name", plugin));
    return entry.withObjectProperty("args");
  }

  /** Writes JSON, which is YAML too, and returns the file. */
  Path writeTo(Path file) throws IOException {
    return Files.writeString(file, root.toPrettyString());
  }
}
