package io.berth.testkit;

import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.Histogram;
import io.berth.framework.metrics.SchedulerMetrics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records plugins' own metrics for assertions. Thread-safe. */
public final class RecordingMetrics implements SchedulerMetrics {
  private record Series(String name, List<String> labelValues) {}

  private final Map<Series, Double> values = new ConcurrentHashMap<>();

  /** Creates a recorder without series. */
  public RecordingMetrics() {}

  /** Returns the value of a series, or NaN if there is none. A histogram has the series {@code NAME_count} and {@code NAME_sum}. */
  public double value(String name, String... labelValues) {
    return values.getOrDefault(new Series(name, List.of(labelValues)), Double.NaN);
  }

  @Override
  public Counter counter(String name, String help, String... labelNames) {
    return new Counter() {
      @Override
      public void add(double amount, String... labelValues) {
        values.merge(series(name, labelNames, labelValues), amount, Double::sum);
      }

      @Override
      public void remove(String... labelValues) {
        values.remove(series(name, labelNames, labelValues));
      }
    };
  }

  @Override
  public Gauge gauge(String name, String help, String... labelNames) {
    return new Gauge() {
      @Override
      public void set(double value, String... labelValues) {
        values.put(series(name, labelNames, labelValues), value);
      }

      @Override
      public void remove(String... labelValues) {
        values.remove(series(name, labelNames, labelValues));
      }
    };
  }

  @Override
  public Histogram histogram(String name, String help, double[] buckets, String... labelNames) {
    Counter count = counter(name + "_count", help, labelNames);
    Counter sum = counter(name + "_sum", help, labelNames);
    return (value, labelValues) -> {
      count.increment(labelValues);
      sum.add(value, labelValues);
    };
  }

  private static Series series(String name, String[] labels, String[] values) {
    if (labels.length != values.length) {
      throw new IllegalArgumentException("metric " + name + " needs one value for each of " + List.of(labels) + ", not " + List.of(values));
    }
    return new Series(name, List.of(values));
  }
}
