package io.berth.framework.metrics;

/** A plugin's metric that counts observations in buckets. Label values follow the order of the label names. Thread-safe. */
@FunctionalInterface
public interface Histogram {
  /** Records a value that is not negative. */
  void observe(double value, String... labelValues);
}
