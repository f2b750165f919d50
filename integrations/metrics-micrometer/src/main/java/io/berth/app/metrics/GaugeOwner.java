package io.berth.app.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Registers the gauges of one scheduler. Micrometer keeps the first gauge of a name and ignores later ones, so a new scheduler must replace
 * the gauges of its predecessor, which in turn must not remove the replacements. Thread-safe.
 */
final class GaugeOwner {
  /** The token of each gauge's owner, by registry. Also the lock that makes a replacement atomic among all owners. */
  private static final Map<MeterRegistry, Map<Meter.Id, Object>> OWNERS = new WeakHashMap<>();

  private final MeterRegistry registry;
  private final Object token = new Object();
  private volatile boolean closed;

  GaugeOwner(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Returns the ID of the registered gauge, or {@code null} after {@link #close}. */
  Meter.@Nullable Id register(String name, @Nullable String help, Tags tags, Supplier<Number> value) {
    synchronized (OWNERS) {
      if (closed) {
        return null;
      }
      var id = new Meter.Id(name, tags, null, help, Meter.Type.GAUGE);
      if (owners().put(id, token) != null) {
        registry.removeByPreFilterId(id);
      }
      Gauge.builder(name, value).description(help).tags(tags).register(registry);
      return id;
    }
  }

  /** Removes the gauge unless another owner has replaced it. */
  void remove(Meter.@Nullable Id id) {
    synchronized (OWNERS) {
      if (id != null && owners().remove(id, token)) {
        registry.removeByPreFilterId(id);
      }
    }
  }

  private Map<Meter.Id, Object> owners() {
    return OWNERS.computeIfAbsent(registry, _ -> new HashMap<>());
  }

  void close() {
    synchronized (OWNERS) {
      closed = true;
    }
  }

  boolean isClosed() {
    return closed;
  }
}
