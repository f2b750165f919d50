package io.berth.framework.metrics;

/** A plugin's metric that has a current value. Label values follow the order of the label names. Thread-safe. */
public interface Gauge {
  /** Records nothing. */
  Gauge NONE =
      new Gauge() {
        @Override
        public void set(double value, String... labelValues) {}

        @Override
        public void remove(String... labelValues) {}
      };

  /** Sets the value. */
  void set(double value, String... labelValues);

  /** Removes a series, for example when the object that it describes is deleted. */
  void remove(String... labelValues);
}
