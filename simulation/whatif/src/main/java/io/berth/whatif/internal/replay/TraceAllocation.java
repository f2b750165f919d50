package io.berth.whatif.internal.replay;

import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.ExactQuantity;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.simulator.trace.WorkloadTrace;
import io.berth.whatif.internal.engine.World;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The allocated amount of each resource over a trace: the requests of bound pods, and the devices and shares of allocated claims. */
final class TraceAllocation {
  private static final int MILLI = 1000;

  private final World world;
  private final Instant start;
  private final Map<String, Level> levels = new LinkedHashMap<>();
  private final Map<List<String>, Device> devices = new HashMap<>();

  /**
   * One resource, or the devices of one driver. Amounts are in cores, bytes or devices.
   *
   * @param mean the mean over the time of the trace
   */
  record Row(String resource, double allocatable, double mean, double peak, double last) {
    double percent(double amount) {
      return Math.round(10_000 * amount / allocatable) / 100.0;
    }
  }

  /** Starts to watch. The trace's nodes and devices do not change. */
  TraceAllocation(WorkloadTrace trace, World world) {
    this.world = world;
    start = world.time().now();
    trace.nodes().forEach(node -> inThousandths(Resources.of(node.getStatus().getAllocatable())).forEach(this::offer));
    for (HasMetadata object : trace.devices()) {
      if (object instanceof ResourceSlice slice) {
        var spec = slice.getSpec();
        offer(spec.getDriver(), ExactQuantity.ofValue((long) MILLI * spec.getDevices().size()));
        spec.getDevices().forEach(device -> devices.put(List.of(spec.getDriver(), spec.getPool().getName(), device.getName()), device));
      }
    }
    world.cluster().watch(ResourceKind.PODS, new Sink<>(this::takenBy));
    world.cluster().watch(ResourceKind.RESOURCE_CLAIMS, new Sink<>(this::allocatedTo));
  }

  private void offer(String resource, ExactQuantity amount) {
    Level level = levels.computeIfAbsent(resource, name -> new Level());
    level.allocatable = level.allocatable.plus(amount);
  }

  private static Map<String, ExactQuantity> inThousandths(Resources resources) {
    Map<String, ExactQuantity> amounts = new LinkedHashMap<>();
    resources.forEach((name, amount) -> amounts.put(name.name(), ExactQuantity.ofValue(amount).times(name.isMilli() ? 1 : MILLI)));
    amounts.remove(ResourceName.PODS.name());
    return amounts;
  }

  private Map<String, ExactQuantity> takenBy(Pod pod) {
    return pod.getSpec().getNodeName() == null ? Map.of() : inThousandths(world.requests().of(pod).onNode());
  }

  private Map<String, ExactQuantity> allocatedTo(ResourceClaim claim) {
    Map<String, ExactQuantity> amounts = new HashMap<>();
    if (claim.getStatus() != null && claim.getStatus().getAllocation() != null) {
      claim.getStatus().getAllocation().getDevices().getResults()
          .forEach(result -> amounts.merge(result.getDriver(), ExactQuantity.ofValue(thousandthsOf(result)), ExactQuantity::plus));
    }
    return amounts;
  }

  /** A share counts as the largest part that it takes of any capacity. */
  private long thousandthsOf(DeviceRequestAllocationResult result) {
    Device device = devices.get(List.of(result.getDriver(), result.getPool(), result.getDevice()));
    if (device == null) {
      return 0;
    }
    return result.getConsumedCapacity().entrySet().stream()
        .flatMap(taken -> Stream.ofNullable(device.getCapacity().get(taken.getKey()))
            .map(capacity -> value(ExactQuantity.of(taken.getValue())) / value(ExactQuantity.of(capacity.getValue()))))
        .mapToLong(part -> Math.round(MILLI * part)).max().orElse(MILLI);
  }

  private static double value(ExactQuantity amount) {
    return amount.exactValueCeil().doubleValue();
  }

  private double seconds() {
    Duration since = Duration.between(start, world.time().now());
    return since.toSeconds() + since.toNanosPart() / 1e9;
  }

  /** Returns the resources that the nodes have, up to now. */
  List<Row> rows() {
    return levels.entrySet().stream().filter(level -> !level.getValue().allocatable.isZero())
        .map(level -> level.getValue().row(level.getKey(), seconds())).toList();
  }

  /** One resource, in thousandths. */
  private static final class Level {
    private ExactQuantity allocatable = ExactQuantity.ZERO;
    private ExactQuantity allocated = ExactQuantity.ZERO;
    private double peak;
    private double integral;
    private double changedAt;

    void add(ExactQuantity amount, double now) {
      integral += value(allocated) * (now - changedAt);
      changedAt = now;
      allocated = allocated.plus(amount);
      peak = Math.max(peak, value(allocated));
    }

    Row row(String resource, double now) {
      double last = value(allocated);
      double mean = now == 0 ? last : (integral + last * (now - changedAt)) / now;
      return new Row(resource, value(allocatable) / MILLI, mean / MILLI, peak / MILLI, last / MILLI);
    }
  }

  /** Counts the latest version of each object. */
  private final class Sink<T extends HasMetadata> implements EventSink<T> {
    private final Function<T, Map<String, ExactQuantity>> reader;
    private final Map<String, Map<String, ExactQuantity>> counted = new HashMap<>();

    Sink(Function<T, Map<String, ExactQuantity>> reader) {
      this.reader = reader;
    }

    @Override
    public void added(T object) {
      set(object, reader.apply(object));
    }

    @Override
    public void updated(T before, T after) {
      added(after);
    }

    @Override
    public void deleted(T last, boolean finalStateUnknown) {
      set(last, Map.of());
    }

    private void set(T object, Map<String, ExactQuantity> amounts) {
      String uid = object.getMetadata().getUid();
      Map<String, ExactQuantity> before = amounts.isEmpty() ? counted.remove(uid) : counted.put(uid, amounts);
      if (before != null) {
        before.forEach((resource, amount) -> add(resource, ExactQuantity.ZERO.minus(amount)));
      }
      amounts.forEach(this::add);
    }

    private void add(String resource, ExactQuantity amount) {
      levels.computeIfAbsent(resource, name -> new Level()).add(amount, seconds());
    }

    @Override
    public void synced() {
      // Objects count from the moment at which they are seen.
    }

    @Override
    public void stopped(@Nullable Throwable cause) {
      // The simulation is over.
    }
  }
}
