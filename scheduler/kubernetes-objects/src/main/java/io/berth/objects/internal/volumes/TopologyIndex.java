package io.berth.objects.internal.volumes;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sorted items, filed under the node labels that they require, so that a search for one node visits only items that may suit it. Changed on
 * one thread, and read on any.
 */
final class TopologyIndex<T> {
  /** The label under which items for any node are filed. */
  private static final Map.Entry<String, String> ANYWHERE = Map.entry("", "");

  private final Comparator<T> order;
  private final Map<String, Map<String, NavigableSet<T>>> byLabel = new ConcurrentHashMap<>();

  TopologyIndex(Comparator<T> order) {
    this.order = order;
  }

  /** Adds or removes an item that suits only nodes with one of these labels; with no labels, it may suit any node. */
  void set(T item, List<Map.Entry<String, String>> labels, boolean present) {
    for (Map.Entry<String, String> label : labels.isEmpty() ? List.of(ANYWHERE) : labels) {
      Map<String, NavigableSet<T>> byValue = byLabel.computeIfAbsent(label.getKey(), key -> new ConcurrentHashMap<>());
      NavigableSet<T> items = byValue.computeIfAbsent(label.getValue(), value -> new ConcurrentSkipListSet<>(order));
      if (present) {
        items.add(item);
      } else {
        items.remove(item);
      }
      if (items.isEmpty()) {
        byValue.remove(label.getValue());
      }
    }
  }

  /**
   * Returns the first item that passes the test.
   *
   * @param nodeLabels the labels of the node, or {@code null} to search all items
   * @param from no item before this one passes
   */
  @Nullable T first(@Nullable Map<String, String> nodeLabels, T from, Predicate<T> test) {
    T best = null;
    for (var entry : byLabel.entrySet()) {
      if (nodeLabels == null) {
        for (NavigableSet<T> items : entry.getValue().values()) {
          best = firstBefore(best, items, from, test);
        }
      } else {
        best = firstBefore(best, entry.getValue().get(nodeLabels.getOrDefault(entry.getKey(), "")), from, test);
      }
    }
    return best;
  }

  private @Nullable T firstBefore(@Nullable T best, @Nullable NavigableSet<T> items, T from, Predicate<T> test) {
    if (items != null) {
      for (T item : items.tailSet(from, true)) {
        if (best != null && order.compare(item, best) >= 0) {
          break;
        } else if (test.test(item)) {
          return item;
        }
      }
    }
    return best;
  }
}
