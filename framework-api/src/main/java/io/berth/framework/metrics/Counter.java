package io.berth.framework.metrics;

/** A plugin's metric that only increases. Label values follow the order of the label names. Thread-safe. */
@FunctionalInterface
public interface Counter {
  /** Adds an amount that is not negative. */
  void add(double amount, String... labelValues);

  /** Adds one. */
  default void increment(String... labelValues) {
    add(1, labelValues);
  }

  /** Removes a series, for example when the object that it describes is deleted. The default keeps it. */
  default void remove(String... labelValues) {}
}
