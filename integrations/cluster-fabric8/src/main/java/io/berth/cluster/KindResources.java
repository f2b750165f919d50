package io.berth.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The paths of kinds and objects on the API server. */
final class KindResources {
  private KindResources() {}

  /** A scope, narrowed by a field selector unless that is empty. */
  record Selection<T extends HasMetadata>(WatchScope<T> scope, String fields) {}

  /** Returns the path of one page of a list; a limit of 0 asks for all objects. */
  static String list(Selection<?> selection, int limit, String token) {
    StringJoiner path = select(selection).add("limit=" + limit);
    return (token.isEmpty() ? path : path.add("continue=" + encode(token))).toString();
  }

  static String watch(Selection<?> selection, String version, Duration lifetime) {
    return select(selection)
        .add("allowWatchBookmarks=true")
        .add("resourceVersion=" + encode(version))
        .add("timeoutSeconds=" + lifetime.toSeconds())
        .add("watch=true")
        .toString();
  }

  /** Returns the media types that make a server send only metadata for such a kind, or {@code null} for other kinds. */
  static @Nullable String accept(ResourceKind<?> kind, boolean list) {
    return kind.isMetadataOnly()
        ? "application/json;as=PartialObjectMetadata" + (list ? "List" : "") + ";g=meta.k8s.io;v=v1,application/json"
        : null;
  }

  private static StringJoiner select(Selection<?> selection) {
    WatchScope<?> scope = selection.scope();
    var path = new StringJoiner("&", collection(scope.kind(), scope.namespace()) + "?", "");
    String name = scope.name();
    if (name != null) {
      path.add("fieldSelector=" + encode("metadata.name=" + name.replaceAll("[\\\\,=]", "\\\\$0")));
    } else if (!selection.fields().isEmpty()) {
      path.add("fieldSelector=" + encode(selection.fields()));
    }
    return scope.selector().isEverything() ? path : path.add("labelSelector=" + encode(scope.selector().toString()));
  }

  /** Returns the path of the objects in a namespace, or in all namespaces for {@code null}. */
  static String collection(ResourceKind<?> kind, @Nullable String namespace) {
    String scope = kind.namespaced() && namespace != null ? "/namespaces/" + encode(namespace) : "";
    return discovery(kind) + scope + "/" + kind.plural();
  }

  /** Returns the path that lists the resources of the kind's group and version. Every user may read it. */
  static String discovery(ResourceKind<?> kind) {
    return (kind.group().isEmpty() ? "/api/" : "/apis/") + kind.apiVersion();
  }

  static String object(ObjectRef<?> object) {
    return collection(object.kind(), object.namespace()) + "/" + encode(object.name());
  }

  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /** Throws an {@link IllegalArgumentException} if the annotations of the kind's class name another kind. */
  static void requireSameKind(ResourceKind<?> kind) {
    if (kind.type() == GenericKubernetesResource.class || kind.isMetadataOnly() || HasMetadata.getVersion(kind.type()) == null) {
      return;
    }
    ResourceDefinitionContext said = ResourceDefinitionContext.fromResourceType(kind.type());
    String says = name(said.getGroup(), said.getVersion(), said.getPlural(), said.isNamespaceScoped());
    String asked = name(kind.group(), kind.version(), kind.plural(), kind.namespaced());
    if (!says.equals(asked)) {
      throw new IllegalArgumentException(
          "%s cannot be watched as %s: by its annotations it is %s; use %s, or the kind that it is"
              .formatted(kind.type().getName(), asked, says, GenericKubernetesResource.class.getSimpleName()));
    }
  }

  private static String name(String group, String version, String plural, boolean namespaced) {
    return (namespaced ? "namespaced " : "cluster-wide ") + plural + "." + (group.isEmpty() ? version : group + "/" + version);
  }
}
