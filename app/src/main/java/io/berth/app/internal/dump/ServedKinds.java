package io.berth.app.internal.dump;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** The kinds that a server has, from its discovery documents, which every user may read. Each document is read once, when needed. */
final class ServedKinds {
  private final KubernetesClient client;
  private final Map<String, JsonNode> byPath = new HashMap<>();

  ServedKinds(KubernetesClient client) {
    this.client = client;
  }

  /** Returns whether the server has the kind in any version, or nothing if it does not say. */
  Optional<Boolean> has(ResourceKind<?> kind) {
    if (kind.group().isEmpty()) {
      return Optional.of(true);
    }
    JsonNode groups = read("/apis").path("groups");
    List<JsonNode> versions = groups.valueStream().filter(group -> group.path("name").asString("").equals(kind.group()))
        .flatMap(group -> group.path("versions").findValuesAsString("groupVersion").stream())
        .map(version -> read("/apis/" + version).path("resources")).toList();
    if (versions.stream().anyMatch(resources -> resources.findValuesAsString("name").contains(kind.plural()))) {
      return Optional.of(true);
    }
    return groups.isEmpty() || versions.stream().anyMatch(JsonNode::isMissingNode) ? Optional.empty() : Optional.of(false);
  }

  private JsonNode read(String path) {
    return byPath.computeIfAbsent(path, _ -> {
      try {
        return JsonMapper.shared().readTree(requireNonNullElse(client.raw(path), "{}"));
      } catch (KubernetesClientException | JacksonException unknown) {
        return MissingNode.getInstance(); // the lists report what is wrong with the server
      }
    });
  }
}
