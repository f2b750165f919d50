package io.berth.framework.internal;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain io.berth.framework.cluster.Lister#index indexes} of one informer. The informer passes each change here before it calls
 * its handlers, so that no handler sees an index that lags behind the lister. Not thread-safe.
 */
public final class ObjectIndexes<T extends HasMetadata> {
  /** Far above what plugins create at their start. An index for each call of a Filter would otherwise fill the heap. */
  private static final int MAX_INDEXES = 1000;

  private final List<Index<?, T>> indexes = new ArrayList<>(0);

  /** Adds an index that begins with the present objects, and returns its lookup. */
  public <K> Function<K, List<T>> add(Function<? super T, @Nullable K> key, List<T> present) {
    if (indexes.size() >= MAX_INDEXES) {
      throw new IllegalStateException(
          "a lister already has " + MAX_INDEXES + " indexes; call index(...) once, in the plugin's constructor, and keep the result");
    }
    var index = new Index<K, T>(key);
    present.forEach(index::put);
    indexes.add(index);
    return index::get;
  }

  /** Adds an object, or replaces the one with its name. */
  public void put(T object) {
    for (Index<?, T> index : indexes) {
      index.put(object);
    }
  }

  /** Removes the object with this object's name. */
  public void remove(T object) {
    for (Index<?, T> index : indexes) {
      index.remove(Name.of(object));
    }
  }

  private record Name(String namespace, String name) {
    static final Comparator<Name> ORDER = Comparator.comparing(Name::namespace).thenComparing(Name::name);

    static Name of(HasMetadata object) {
      return new Name(requireNonNullElse(object.getMetadata().getNamespace(), ""), object.getMetadata().getName());
    }
  }

  private static final class Index<K, T extends HasMetadata> {
    private final Function<? super T, @Nullable K> keyOf;
    /** The last state of a deleted object may have another key than the state that was indexed. */
    private final Map<Name, K> keys = new HashMap<>();
    private final Map<K, Map<Name, T>> objects = new HashMap<>();
    private final Map<K, List<T>> listed = new HashMap<>();

    Index(Function<? super T, @Nullable K> keyOf) {
      this.keyOf = keyOf;
    }

    List<T> get(K key) {
      Map<Name, T> found = objects.get(key);
      return found == null ? List.of() : listed.computeIfAbsent(key, _ -> List.copyOf(found.values()));
    }

    void put(T object) {
      Name name = Name.of(object);
      remove(name);
      K key = keyOf.apply(object);
      if (key != null) {
        keys.put(name, key);
        objects.computeIfAbsent(key, _ -> new TreeMap<>(Name.ORDER)).put(name, object);
        listed.remove(key);
      }
    }

    void remove(Name name) {
      K key = keys.remove(name);
      if (key != null) {
        Map<Name, T> others = requireNonNull(objects.get(key));
        others.remove(name);
        if (others.isEmpty()) {
          objects.remove(key);
        }
        listed.remove(key);
      }
    }
  }
}
