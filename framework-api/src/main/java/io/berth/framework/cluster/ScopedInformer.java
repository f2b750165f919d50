package io.berth.framework.cluster;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A view of the objects of an informer that are in a scope. */
record ScopedInformer<T extends HasMetadata>(WatchScope<T> scope, Informer<T> all) implements Informer<T> {
  @Override
  public @Nullable T get(String namespace, String name) {
    T object = all.get(namespace, name);
    return object != null && scope.contains(object) ? object : null;
  }

  @Override
  public List<T> list() {
    String namespace = scope.namespace();
    return namespace == null ? inScope(all.list()) : list(namespace);
  }

  @Override
  public List<T> list(String namespace) {
    return inScope(all.list(namespace));
  }

  private List<T> inScope(List<T> objects) {
    return objects.stream().filter(scope::contains).toList();
  }

  @Override
  public <K> Function<K, List<T>> index(Function<? super T, @Nullable K> key) {
    return all.index(object -> scope.contains(object) ? key.apply(object) : null);
  }

  @Override
  public void addHandler(ResourceEventHandler<T> handler) {
    all.addHandler(
        new ResourceEventHandler<>() {
          @Override
          public void onAdd(T object) {
            if (scope.contains(object)) {
              handler.onAdd(object);
            }
          }

          @Override
          public void onUpdate(T oldObject, T newObject) {
            scope.update(oldObject, newObject, handler::onAdd, handler::onUpdate, last -> handler.onDelete(last, false));
          }

          @Override
          public void onDelete(T object, boolean finalStateUnknown) {
            if (scope.contains(object)) {
              handler.onDelete(object, finalStateUnknown);
            }
          }
        });
  }

  @Override
  public boolean isAvailable() {
    return all.isAvailable();
  }
}
