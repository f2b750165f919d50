package io.berth.app.metrics;

import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.Histogram;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Plugins' own metrics in a Micrometer registry. Thread-safe. */
final class PluginMeters {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z][a-zA-Z0-9_]*");

  private final MeterRegistry registry;
  private final GaugeOwner owner;
  private final Map<String, String> declarations = new ConcurrentHashMap<>();
  private final Map<String, Counter> counters = new ConcurrentHashMap<>();
  private final Map<String, SettableGauge> gauges = new ConcurrentHashMap<>();

  PluginMeters(MeterRegistry registry, GaugeOwner owner) {
    this.owner = owner;
    this.registry = registry;
  }

  Counter counter(String name, String help, List<String> labels) {
    declare("counter", name, labels);
    var family =
        new Family<>(
            name, labels, tags -> io.micrometer.core.instrument.Counter.builder(name).description(help).tags(tags).register(registry));
    family.registerIfUnlabelled();
    return counters.computeIfAbsent(name, same -> new RemovableCounter(family));
  }

  Histogram histogram(String name, String help, double[] buckets, List<String> labels) {
    declare("histogram", name, labels);
    var family =
        new Family<>(
            name,
            labels,
            tags -> DistributionSummary.builder(name).description(help).tags(tags).serviceLevelObjectives(buckets).register(registry));
    family.registerIfUnlabelled();
    return (value, values) -> family.get(values).record(value);
  }

  Gauge gauge(String name, String help, List<String> labels) {
    declare("gauge", name, labels);
    return gauges.computeIfAbsent(name, same -> new SettableGauge(new Family<>(name, labels, tags -> register(name, help, tags))));
  }

  void removeGauges() {
    gauges.values().forEach(gauge -> gauge.family.series().values().forEach(series -> owner.remove(series.id())));
  }

  private GaugeSeries register(String name, String help, Tags tags) {
    AtomicLong bits = new AtomicLong();
    return new GaugeSeries(owner.register(name, help, tags, () -> Double.longBitsToDouble(bits.get())), bits);
  }

  private void declare(String type, String name, List<String> labels) {
    if (!NAME.matcher(name).matches() || !labels.stream().allMatch(NAME.asMatchPredicate())) {
      throw new IllegalArgumentException("metric " + name + " with labels " + labels + ": names must match " + NAME);
    }
    String declaration = type + " with labels " + labels;
    String earlier = declarations.putIfAbsent(name, declaration);
    if (earlier != null && !earlier.equals(declaration)) {
      throw new IllegalArgumentException("metric " + name + " is already a " + earlier + "; use another name for a " + declaration);
    }
  }

  private final class RemovableCounter implements Counter {
    private final Family<io.micrometer.core.instrument.Counter> family;

    RemovableCounter(Family<io.micrometer.core.instrument.Counter> family) {
      this.family = family;
    }

    @Override
    public void add(double amount, String... labelValues) {
      family.get(labelValues).increment(amount);
    }

    @Override
    public void remove(String... labelValues) {
      family.series().computeIfPresent(List.of(labelValues), (values, counter) -> {
        registry.remove(counter);
        return null;
      });
    }
  }

  private record GaugeSeries(Meter.@Nullable Id id, AtomicLong bits) {}

  private final class SettableGauge implements Gauge {
    private final Family<GaugeSeries> family;

    SettableGauge(Family<GaugeSeries> family) {
      this.family = family;
    }

    @Override
    public synchronized void set(double value, String... labelValues) {
      family.get(labelValues).bits().set(Double.doubleToLongBits(value));
    }

    @Override
    public synchronized void remove(String... labelValues) {
      GaugeSeries removed = family.series().remove(List.of(labelValues));
      if (removed != null) {
        owner.remove(removed.id());
      }
    }
  }

  /** The series of one metric by label values, each registered on first use. */
  private record Family<M>(String name, List<String> labels, Function<Tags, M> register, Map<List<String>, M> series) {
    Family(String name, List<String> labels, Function<Tags, M> register) {
      this(name, labels, register, new ConcurrentHashMap<>());
    }

    void registerIfUnlabelled() {
      if (labels.isEmpty()) {
        get();
      }
    }

    M get(String... values) {
      return series.computeIfAbsent(List.of(values), key -> register.apply(tags(key)));
    }

    private Tags tags(List<String> values) {
      if (values.size() != labels.size()) {
        throw new IllegalArgumentException("metric " + name + " needs one value for each of " + labels + ", not " + values);
      }
      Tags tags = Tags.empty();
      for (int i = 0; i < values.size(); i++) {
        tags = tags.and(labels.get(i), values.get(i));
      }
      return tags;
    }
  }
}
