package io.berth.testserver;

import io.berth.framework.cluster.ResourceKind;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The parts of a request's body that a write takes, which depend on the kind and the subresource.
 *
 * <p>Source: the strategies of pkg/registry, v1.38.0, and apiextensions-apiserver/pkg/registry/customresource, v0.38.0.
 */
record WriteRules(ResourceKind<?> kind) {
  /** A custom resource's group must have a dot. These are the built-in groups that have one too, without {@code .k8s.io}. */
  private static final Set<String> BUILT_IN_GROUPS = Set.of("admissionregistration", "apiextensions", "apiregistration", "authentication",
      "authorization", "certificates", "coordination", "discovery", "events", "flowcontrol.apiserver", "internal.apiserver", "lifecycle",
      "networking", "node", "rbac.authorization", "resource", "scheduling", "storage", "storagemigration");

  /** The built-in resources whose status updates ignore all metadata, as those of custom resources do. */
  private static final Set<String> STATUS_ONLY = Set.of("compositepodgroups", "csinodes", "devicetaintrules", "evictionrequests",
      "evictions", "flowschemas", "podcertificaterequests", "podgroups", "prioritylevelconfigurations", "resourceclaims",
      "resourcepoolstatusrequests", "servicecidrs", "storageversionmigrations", "storageversions", "validatingadmissionpolicies",
      "volumeattachments");

  boolean isCustom() {
    return kind.group().contains(".") && BUILT_IN_GROUPS.stream().noneMatch(group -> kind.group().equals(group + ".k8s.io"));
  }

  /** Returns the stored object with the metadata that an update of the status takes from its body. */
  ObjectNode withMetadataOfStatusUpdate(ObjectNode stored, JsonNode body) {
    ObjectNode next = stored.deepCopy();
    if (!isCustom() && !STATUS_ONLY.contains(kind.plural())) {
      List<String> fields = switch (kind.plural()) {
        case "pods" -> List.of("labels", "annotations", "finalizers");
        case "deployments" -> List.of("annotations", "finalizers", "ownerReferences");
        default -> List.of("labels", "annotations", "finalizers", "ownerReferences");
      };
      fields.forEach(field -> copy(field, body.path("metadata"), next.withObjectProperty("metadata")));
    }
    return next;
  }

  /** Returns the stored pod with the resources and resize policies of the body, which is all that a resize changes. */
  static ObjectNode resized(ObjectNode stored, JsonNode body) {
    ObjectNode next = stored.deepCopy();
    ObjectNode spec = next.withObjectProperty("spec");
    JsonNode wanted = body.path("spec");
    if (!wanted.path("volumes").equals(spec.path("volumes"))) {
      throw ApiException.badRequest("the test server does not resize volumes");
    }
    if (wanted.has("resources")) {
      copy("resources", wanted, spec);
    }
    for (String list : List.of("containers", "initContainers")) {
      if (!names(wanted.path(list)).equals(names(spec.path(list)))) {
        throw new ApiException(422, "Invalid", "spec." + list + ": Forbidden: a resize may not add, remove, rename or reorder containers");
      }
      for (int i = 0; i < spec.path(list).size(); i++) {
        copy("resources", wanted.path(list).path(i), (ObjectNode) spec.path(list).path(i));
        copy("resizePolicy", wanted.path(list).path(i), (ObjectNode) spec.path(list).path(i));
      }
    }
    return next;
  }

  private static List<JsonNode> names(JsonNode containers) {
    return containers.valueStream().map(container -> container.path("name")).toList();
  }

  /** Copies a field, or its absence. */
  static void copy(String field, JsonNode from, ObjectNode to) {
    if (from.has(field)) {
      to.set(field, from.get(field));
    } else {
      to.remove(field);
    }
  }
}
