package io.berth.cluster;

import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The objects that a sink has received. Turns lists and watch events into calls of the sink, one for each change. Not thread-safe. */
final class KnownObjects<T extends HasMetadata> {
  private static final Logger LOG = LoggerFactory.getLogger(KnownObjects.class);

  private final ResourceKind<T> kind;
  private final KubernetesSerialization json;
  private final UnaryOperator<T> transform;
  private final Consumer<Consumer<EventSink<T>>> sink;
  private final Map<String, T> objects = new LinkedHashMap<>();
  private final SharedStrings strings = new SharedStrings();
  private final Set<String> unreadable = new HashSet<>();

  KnownObjects(ResourceKind<T> kind, KubernetesSerialization json, UnaryOperator<T> transform, Consumer<Consumer<EventSink<T>>> sink) {
    this.kind = kind;
    this.json = json;
    this.transform = transform;
    this.sink = sink;
  }

  static String key(JsonNode object) {
    String namespace = metadata(object, "namespace");
    return (namespace.isEmpty() ? "" : namespace + "/") + metadata(object, "name");
  }

  /** Returns a text field of the object's metadata; empty if it is missing. */
  static String metadata(JsonNode object, String field) {
    return object.path("metadata").path(field).asString("");
  }

  void put(JsonNode tree) {
    String key = key(tree);
    T before = objects.get(key);
    if (before != null && isReplaced(before, tree)) {
      removeUnseen(key);
      put(tree);
    } else if (before == null || !has(tree, "resourceVersion", before.getMetadata().getResourceVersion())) {
      T object = read(key, tree);
      if (object != null) {
        objects.put(key, object);
        sink.accept(before == null ? to -> to.added(object) : to -> to.updated(before, object));
      }
    }
  }

  /**
   * Returns whether the object was deleted and created again between two lists, or has gone back to an older version in a restore of etcd.
   * Neither is an update, since a sink relies on it that versions grow and that a pod keeps its node.
   */
  private boolean isReplaced(T before, JsonNode now) {
    return !has(now, "uid", before.getMetadata().getUid())
        || CatchUp.isAhead(before.getMetadata().getResourceVersion(), metadata(now, "resourceVersion"))
        || (before instanceof Pod pod && hasLeftItsNode(pod, now));
  }

  /** After a restore that has bumped the revision, the next write gives such a pod a higher version than it had. */
  private static boolean hasLeftItsNode(Pod before, JsonNode now) {
    String node = before.getSpec() == null ? null : before.getSpec().getNodeName();
    return node != null && !node.isEmpty() && !node.equals(now.path("spec").path("nodeName").asString(""));
  }

  void remove(JsonNode tree) {
    String key = key(tree);
    T before = objects.remove(key);
    if (before != null) {
      T last = read(key, tree);
      sink.accept(to -> to.deleted(last == null ? before : last, last == null));
    }
    unreadable.remove(key);
  }

  /** Removes the objects that a complete list did not contain. */
  void retain(Set<String> listed) {
    objects.keySet().stream().filter(key -> !listed.contains(key)).toList().forEach(this::removeUnseen);
    unreadable.retainAll(listed);
  }

  private void removeUnseen(String key) {
    T last = Objects.requireNonNull(objects.remove(key));
    sink.accept(to -> to.deleted(last, true));
  }

  private static boolean has(JsonNode object, String field, @Nullable String value) {
    return metadata(object, field).equals(Objects.requireNonNullElse(value, ""));
  }

  /** Returns {@code null} for an object that does not fit its class, so that one custom resource cannot block all others. */
  private @Nullable T read(String key, JsonNode tree) {
    try {
      if (tree instanceof ObjectNode item && !item.has("kind")) { // lists of built-in kinds name the kind only once
        item.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
      }
      if (kind.isMetadataOnly() && tree instanceof ObjectNode item) { // a server may send whole objects all the same
        item.retain("metadata").put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
      }
      if (tree.path("metadata") instanceof ObjectNode metadata) { // often larger than the rest; an update without them keeps them
        metadata.remove("managedFields");
      }
      strings.share(tree);
      T object = transform.apply(Beans.read(json, tree, kind.type()));
      unreadable.remove(key);
      return object;
    } catch (RuntimeException e) {
      if (unreadable.add(key)) {
        String why = String.valueOf(e.getMessage()).replaceAll("\\p{Cc}+", " ");
        LOG.warn("ignoring this version of {} {}, which does not fit {}: {}", kind.kind(), key, kind.type().getName(), why);
      }
      return null;
    }
  }
}
