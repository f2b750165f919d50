package io.berth.objects.internal;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Updates an index whose values are sets. The sets keep the order of insertion, and are never empty. */
public final class SetMaps {
  private SetMaps() {}

  public static <K, V> void add(Map<K, Set<V>> index, K key, V value) {
    index.computeIfAbsent(key, _ -> new LinkedHashSet<>(2)).add(value);
  }

  /** Returns whether the key has lost its last value. */
  public static <K, V> boolean remove(Map<K, Set<V>> index, K key, V value) {
    Set<V> values = index.get(key);
    return values != null && values.remove(value) && values.isEmpty() && index.remove(key, values);
  }
}
