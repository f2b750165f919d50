package io.berth.testserver;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.client.utils.KubernetesVersionPriority;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The documents that list a server's groups, versions and resources.
 *
 * <p>Source: apiserver/pkg/endpoints/discovery, v0.38.0.
 */
record Discovery(List<ResourceKind<?>> kinds) {
  /** Returns the document at a path, which has no slash at its end. */
  Optional<ObjectNode> at(String path) {
    return switch (path) {
      case "/api" -> Optional.of(coreVersions());
      case "/apis" -> Optional.of(groups());
      case "/api/v1" -> resources("v1");
      default -> path.matches("/apis/[^/]+(/[^/]+)?") ? groupOrResources(path.substring("/apis/".length())) : Optional.empty();
    };
  }

  private static ObjectNode coreVersions() {
    ObjectNode versions = document("APIVersions");
    versions.putArray("versions").add("v1");
    return versions;
  }

  private ObjectNode groups() {
    ObjectNode list = document("APIGroupList");
    ArrayNode groups = list.putArray("groups");
    versionsByGroup().forEach((name, versions) -> describe(groups.addObject(), name, versions));
    return list;
  }

  private Optional<ObjectNode> groupOrResources(String name) {
    return name.contains("/")
        ? resources(name)
        : Optional.ofNullable(versionsByGroup().get(name)).map(versions -> describe(document("APIGroup"), name, versions));
  }

  private Map<String, List<String>> versionsByGroup() {
    return kinds.stream().filter(kind -> !kind.group().isEmpty())
        .collect(groupingBy(ResourceKind::group, TreeMap::new, mapping(ResourceKind::version, toList())));
  }

  private static ObjectNode describe(ObjectNode group, String name, List<String> versions) {
    ArrayNode entries = group.put("name", name).putArray("versions");
    KubernetesVersionPriority.sortByPriority(versions.stream().distinct().toList(), version -> version)
        .forEach(version -> entries.addObject().put("groupVersion", name + "/" + version).put("version", version));
    return group.set("preferredVersion", entries.get(0));
  }

  private Optional<ObjectNode> resources(String apiVersion) {
    ObjectNode list = document("APIResourceList").put("groupVersion", apiVersion);
    ArrayNode entries = list.putArray("resources");
    for (ResourceKind<?> kind : kinds) {
      if (kind.apiVersion().equals(apiVersion)) {
        ArrayNode verbs = entries.addObject().put("name", kind.plural()).put("singularName", kind.kind().toLowerCase(Locale.ROOT))
            .put("kind", kind.kind()).put("namespaced", kind.namespaced()).putArray("verbs");
        Stream.of("create", "delete", "deletecollection", "get", "list", "patch", "update", "watch").forEach(verbs::add);
      }
    }
    return entries.isEmpty() ? Optional.empty() : Optional.of(list);
  }

  private static ObjectNode document(String kind) {
    return JsonMapper.shared().createObjectNode().put("kind", kind).put("apiVersion", "v1");
  }
}
