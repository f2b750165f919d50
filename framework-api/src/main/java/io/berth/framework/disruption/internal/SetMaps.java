package io.berth.framework.disruption.internal;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Updates an index whose values are sets. The sets keep the order of insertion, and are never empty. */
public final class SetMaps {
  private SetMaps() {}

  public static <K, V> void add(Map<K, Set<V>> index, K key, V value) {
    index.computeIfAbsent(key, unused -> new LinkedHashSet<>()).add(value);
  }

  public static <K, V> void remove(Map<K, Set<V>> index, K key, V value) {
    index.computeIfPresent(key, (unused, values) -> values.remove(value) && values.isEmpty() ? null : values);
  }
}
