package io.berth.resize.plugins;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource.Resolution;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The trees that a source makes of the objects of one kind. Each is built once for each version of its object's spec. */
final class GroupObjects<T extends HasMetadata> {
  private final Informer<T> informer;
  private final Function<T, PodGroupInfo> build;
  private final Map<String, Tree> trees = new HashMap<>();
  private final Consumer<String> changed;

  /** A tree with its leaves by name, or why the object is invalid. */
  private record Tree(@Nullable PodGroupInfo root, Map<String, PodGroupInfo> leaves, String problem) {}

  /** Follows the kind. The links of its pods are the objects' keys. {@code build} throws IllegalArgumentException for an invalid spec. */
  GroupObjects(Handle handle, String source, ResourceKind<T> kind, Function<T, Object> spec, Function<T, PodGroupInfo> build) {
    this.informer = handle.informer(kind);
    this.build = build;
    this.changed = key -> handle.podGroups().changed(source, key);
    onChange(informer, spec, object -> {
      String key = object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
      trees.remove(key);
      changed.accept(key);
    });
  }

  /** Calls the action for each object that is created or deleted, or whose spec changes. */
  static <O> void onChange(Informer<O> informer, Function<O, Object> spec, Consumer<O> action) {
    informer.addHandler(new ResourceEventHandler<>() {
      @Override
      public void onAdd(O object) {
        action.accept(object);
      }

      @Override
      public void onUpdate(O oldObject, O newObject) {
        if (!spec.apply(oldObject).equals(spec.apply(newObject))) {
          action.accept(newObject);
        }
      }

      @Override
      public void onDelete(O object, boolean finalStateUnknown) {
        action.accept(object);
      }
    });
  }

  /** Builds all trees again, because another input has changed. */
  void rebuildAll() {
    List<String> keys = trees.keySet().stream().sorted().toList();
    trees.clear();
    keys.forEach(changed);
  }

  /**
   * Returns the pod's place in the named group.
   *
   * @param link the label or annotation that names the group, for messages
   * @param leaf returns the pod's leaf in a tree, given its leaves by name; it may throw IllegalArgumentException
   */
  Resolution resolve(PodInfo pod, String name, String link, Function<Map<String, PodGroupInfo>, PodGroupInfo> leaf) {
    String key = pod.namespace() + "/" + name;
    T object = informer.get(pod.namespace(), name);
    if (object == null) {
      return new Resolution.Blocked("PodGroup " + key + " does not exist; create it or correct the " + link);
    }
    Tree tree = trees.computeIfAbsent(key, unused -> tree(object));
    try {
      if (tree.root == null) {
        return new Resolution.Blocked("PodGroup " + key + ": " + tree.problem);
      }
      return tree.root.children().isEmpty() ? flat(tree.root) : new Resolution.Member(tree.root, leaf.apply(tree.leaves));
    } catch (IllegalArgumentException e) {
      return new Resolution.Blocked("PodGroup " + key + ": " + e.getMessage());
    }
  }

  /** KAI and Volcano create a group for nearly every pod. One that asks for nothing leaves its pods on the faster path of single pods. */
  static Resolution flat(PodGroupInfo root) {
    return root.minPods() <= 1 && !root.hasTopology() ? Resolution.NONE : new Resolution.Member(root, root);
  }

  private Tree tree(T object) {
    try {
      PodGroupInfo root = build.apply(object);
      Map<String, PodGroupInfo> leaves = new TreeMap<>();
      root.tree().filter(node -> node.children().isEmpty()).forEach(node -> leaves.put(node.name(), node));
      return new Tree(root, leaves, "");
    } catch (IllegalArgumentException e) {
      return new Tree(null, Map.of(), String.valueOf(e.getMessage()));
    }
  }

  static PodGroupInfo.Builder root(HasMetadata object) {
    return PodGroupInfo.builder("PodGroup", object.getMetadata().getNamespace() + "/" + object.getMetadata().getName());
  }

  static String annotation(PodInfo pod, String key) {
    return text(pod.pod().getMetadata().getAnnotations(), key);
  }

  static String text(@Nullable Map<?, ?> fields, String name) {
    return fields == null ? "" : Objects.toString(fields.get(name), "");
  }

  static int number(Map<?, ?> fields, String name, int absent) {
    String text = text(fields, name);
    if (!text.matches("\\d{0,9}")) {
      throw new IllegalArgumentException(name + " is \"" + text + "\"; use a whole number that is not negative");
    }
    return text.isEmpty() ? absent : Integer.parseInt(text);
  }

  static Map<?, ?> object(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof Map<?, ?> object ? object : Map.of();
  }
}
