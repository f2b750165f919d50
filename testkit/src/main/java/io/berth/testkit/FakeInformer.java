package io.berth.testkit;

import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.internal.ObjectIndexes;
import io.berth.testkit.internal.fakes.Told;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An informer that a test drives event by event. It shows what has been told, which is not what is there after {@link #drop()}. Not
 * thread-safe.
 */
public final class FakeInformer<T extends HasMetadata> implements Informer<T> {
  private final List<ResourceEventHandler<T>> handlers = new ArrayList<>();
  private final ObjectIndexes<T> indexes = new ObjectIndexes<>();
  /** The names of the cluster-scoped objects that follow a {@link FakeCache}, until the test itself adds, updates or deletes them here. */
  private final Set<String> mirrored = new HashSet<>();
  private final Told<T> told =
      new Told<>(
          new Told.Listener<>() {
            @Override
            public void added(T object) {
              indexes.put(object);
              handlers.forEach(handler -> handler.onAdd(object));
            }

            @Override
            public void updated(T before, T after) {
              indexes.put(after);
              handlers.forEach(handler -> handler.onUpdate(before, after));
            }

            @Override
            public void deleted(T object, boolean finalStateUnknown) {
              indexes.remove(object);
              handlers.forEach(handler -> handler.onDelete(object, finalStateUnknown));
            }
          });

  /** The object comes to be. It replaces a node that is listed only because {@link FakeHandle#cache()} has it. */
  public FakeInformer<T> add(T object) {
    if (mirrored.remove(name(object))) {
      updateIfChanged(object);
    } else {
      told.add(object);
    }
    return this;
  }

  /** The object of the same name changes to this one. */
  public FakeInformer<T> update(T object) {
    mirrored.remove(name(object));
    told.update(object);
    return this;
  }

  /** The object ceases to be; this is its last state. */
  public FakeInformer<T> delete(T object) {
    mirrored.remove(name(object));
    told.delete(object);
    return this;
  }

  /** Adds or updates an object of the cache, unless the test has put one of that name here. */
  void mirror(T object) {
    if (told.current(object) == null) {
      mirrored.add(name(object));
      told.add(object);
    } else if (mirrored.contains(name(object))) {
      updateIfChanged(object);
    }
  }

  /** Deletes an object that has left the cache, unless the test has put it here. */
  void mirrorRemoval(T object) {
    if (mirrored.contains(name(object))) {
      delete(object);
    }
  }

  private void updateIfChanged(T object) {
    if (!object.equals(told.current(object))) {
      told.update(object);
    }
  }

  private static String name(HasMetadata object) {
    return object.getMetadata().getName();
  }

  /** The last event comes once more. */
  public void duplicate() {
    told.repeat();
  }

  /** Nothing is told from now on. */
  public void drop() {
    told.drop();
  }

  /** The difference between what was told and what is there is told: updates, additions, deletions of unknown final state. */
  public void relist() {
    told.relist();
  }

  @Override
  public <K> Function<K, List<T>> index(Function<? super T, @Nullable K> key) {
    return indexes.add(key, list());
  }

  @Override
  public void addHandler(ResourceEventHandler<T> handler) {
    handlers.add(handler);
    told.list().forEach(handler::onAdd);
  }

  @Override
  public @Nullable T get(String namespace, String name) {
    return told.get(namespace, name);
  }

  @Override
  public List<T> list() {
    return told.list();
  }

  @Override
  public List<T> list(String namespace) {
    return told.list(namespace);
  }
}
