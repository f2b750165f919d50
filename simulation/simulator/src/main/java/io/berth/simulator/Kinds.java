package io.berth.simulator;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.KindConversion;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Finds the kind of an object: from the class's annotations, or for generic objects from those that were registered. */
final class Kinds {
  private final Map<Class<?>, ResourceKind<?>> byClass = new ConcurrentHashMap<>();
  private final List<ResourceKind<?>> registered;

  Kinds(List<ResourceKind<?>> registered) {
    this.registered = new CopyOnWriteArrayList<>(registered);
  }

  List<ResourceKind<?>> registered() {
    return List.copyOf(registered);
  }

  synchronized void register(ResourceKind<?> kind) {
    if (registered.contains(kind)) {
      return;
    }
    for (ResourceKind<?> other : registered) {
      if (other.apiVersion().equals(kind.apiVersion()) && other.kind().equals(kind.kind())) {
        throw new IllegalArgumentException(
            kind + " is read both as " + other.type().getName() + " and as " + kind.type().getName()
                + "; in a simulation all plugins must use the same ResourceKind for it");
      }
    }
    registered.add(kind);
  }

  /** Returns a generic object in the class that its kind is registered with, and any other object as it is. */
  HasMetadata typed(HasMetadata object) {
    if (object instanceof GenericKubernetesResource) {
      for (ResourceKind<?> kind : registered) {
        if (!kind.isMetadataOnly() && kind.describes(object)) {
          return KindConversion.convert(kind, object);
        }
      }
    }
    return object;
  }

  /** Returns a stored object in the class of the object that the caller has given. */
  @SuppressWarnings("unchecked") // the classes differ only if the given object is generic
  <T extends HasMetadata> T inClassOf(T given, HasMetadata stored) {
    if (!(given instanceof GenericKubernetesResource)) {
      return (T) stored;
    }
    ResourceKind<?> kind = of(stored);
    return (T) KindConversion.convert(
        new ResourceKind<>(kind.group(), kind.version(), kind.plural(), kind.kind(), kind.namespaced(), GenericKubernetesResource.class),
        stored);
  }

  @SuppressWarnings("unchecked") // the kind is made for the object's class
  <T extends HasMetadata> ResourceKind<T> of(T object) {
    for (ResourceKind<?> kind : registered) {
      if (kind.type() == object.getClass() && (kind.type() != GenericKubernetesResource.class || kind.describes(object))) {
        return (ResourceKind<T>) kind;
      }
    }
    if (object instanceof GenericKubernetesResource) {
      throw new IllegalArgumentException(
          "the kind " + object.getKind() + " of " + object.getApiVersion() + " is not registered with this cluster; "
              + "pass its ResourceKind to the cluster's register(...). "
              + "If it is a built-in kind, fabric8 did not find its class: a shaded jar must merge the files in META-INF/services");
    }
    return (ResourceKind<T>) byClass.computeIfAbsent(object.getClass(), type -> ResourceKind.of(object.getClass()));
  }
}
