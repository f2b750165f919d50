package io.berth.simulator.controllers;

import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The objects of a mirror grouped by one property, such as pods by node. Objects whose property is empty are left out. */
final class Index<T> implements Mirror.Listener<T> {
  private final Function<T, String> property;
  private final Map<String, Map<ObjectKey, T>> groups = new HashMap<>();

  Index(Function<T, String> property) {
    this.property = property;
  }

  @Override
  public void changed(ObjectKey key, @Nullable T before, @Nullable T after) {
    if (before != null) {
      groups.computeIfPresent(property.apply(before), (value, group) -> group.remove(key) != null && group.isEmpty() ? null : group);
    }
    if (after != null && !property.apply(after).isEmpty()) {
      groups.computeIfAbsent(property.apply(after), value -> new TreeMap<>()).put(key, after);
    }
  }

  /** Returns the objects with this value, by namespace and name. */
  List<T> get(String value) {
    return List.copyOf(groups.getOrDefault(value, Map.of()).values());
  }
}
