package io.berth.app.config;

import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.manifests.internal.DocumentTree;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The search for the configuration in a file: it is the file's one document, or in a ConfigMap, as a second scheduler is deployed. */
final class ConfigurationFile {
  private static final String KIND = "KubeSchedulerConfiguration";

  private ConfigurationFile() {}

  /** Returns the configuration's tree, or {@code null} after reporting errors. */
  static @Nullable Map<String, Object> read(Source file, Problems problems) {
    List<Map<String, Object>> documents = DocumentTree.readAll(file, problems);
    if (documents == null || (documents.size() == 1 && !"ConfigMap".equals(documents.get(0).get("kind")))) {
      return documents == null ? null : documents.get(0);
    }
    Map<String, Supplier<@Nullable Map<String, Object>>> found = new LinkedHashMap<>();
    for (int i = 0; i < documents.size(); i++) {
      Map<String, Object> document = documents.get(i);
      String place = documents.size() == 1 ? "" : "document " + (i + 1) + " ";
      if (KIND.equals(document.get("kind"))) {
        found.put(place.strip(), () -> document);
      } else if ("ConfigMap".equals(document.get("kind")) && document.get("data") instanceof Map<?, ?> data) {
        data.forEach((key, value) -> {
          if (value instanceof String text && text.contains(KIND)) {
            found.put(place + "data." + key, () -> DocumentTree.read(inMemory(file.name() + ": data." + key, text), problems));
          }
        });
      }
    }
    if (found.size() == 1) {
      return found.values().iterator().next().get();
    }
    problems.error(found.isEmpty()
        ? Problem.ofFile(file.name(), "has no " + KIND + ", neither as a document nor in a ConfigMap", "name a file that has one")
        : Problem.ofFile(file.name(), "has more than one document with a configuration: " + String.join(", ", found.keySet()), "keep one"));
    return null;
  }

  static Source inMemory(String name, String text) {
    return new Source(name, 0, true, () -> new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
  }
}
