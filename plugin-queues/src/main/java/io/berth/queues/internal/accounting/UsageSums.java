package io.berth.queues.internal.accounting;

import io.berth.resize.queues.QueueUsage;
import io.berth.services.internal.room.ShortcutCheck;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sums of usage over many items, by key. An item is read again only after it was reported as changed, and only when a sum is asked for.
 *
 * @param <T> the items
 * @param <K> the keys of the sums
 */
final class UsageSums<T, K> {
  private final Function<T, Map<K, QueueUsage>> reader;
  private final Map<T, Map<K, QueueUsage>> counted = new HashMap<>();
  private final Set<T> outdated = new LinkedHashSet<>();
  private final Map<K, QueueUsage> sums = new HashMap<>();

  /** The reader returns what an item adds to each sum. */
  UsageSums(Function<T, Map<K, QueueUsage>> reader) {
    this.reader = reader;
  }

  /** Adds an item, or reports that it has changed. */
  void put(T item) {
    outdated.add(item);
  }

  void remove(T item) {
    outdated.remove(item);
    subtract(counted.remove(item));
  }

  QueueUsage get(K key) {
    for (Iterator<T> items = outdated.iterator(); items.hasNext(); items.remove()) {
      T item = items.next();
      Map<K, QueueUsage> parts = reader.apply(item);
      subtract(counted.put(item, parts));
      parts.forEach(this::add);
    }
    return sums.getOrDefault(key, QueueUsage.ZERO);
  }

  /** Reports each item that has changed unnoticed. */
  void audit(ShortcutCheck check, Function<T, String> name) {
    counted.forEach((item, parts) -> {
      if (!outdated.contains(item) && !parts.equals(reader.apply(item))) {
        check.fail(name.apply(item) + " is counted as " + parts + " instead of " + reader.apply(item));
      }
    });
  }

  private void subtract(@Nullable Map<K, QueueUsage> parts) {
    if (parts != null) {
      parts.forEach((key, part) -> add(key, QueueUsage.ZERO.minus(part)));
    }
  }

  private void add(K key, QueueUsage difference) {
    sums.merge(key, difference, QueueUsage::plus);
    sums.remove(key, QueueUsage.ZERO);
  }
}
