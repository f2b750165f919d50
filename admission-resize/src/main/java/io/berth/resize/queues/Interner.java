package io.berth.resize.queues;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Returns one instance for equal immutable values. It starts over when it is full, so sharing is likely and not certain. Thread-safe. */
final class Interner<T> {
  private static final int CAPACITY = 4096;

  private final Map<T, T> values = new ConcurrentHashMap<>();

  T intern(T value) {
    if (values.size() >= CAPACITY) {
      values.clear();
    }
    return values.computeIfAbsent(value, first -> first);
  }
}
