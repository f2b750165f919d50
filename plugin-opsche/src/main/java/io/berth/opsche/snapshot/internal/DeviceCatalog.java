package io.berth.opsche.snapshot.internal;

import io.berth.framework.resource.ExactQuantity;
import io.berth.opsche.snapshot.PodDevices;
import io.berth.opsche.snapshot.PodDevices.Demand;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.services.internal.ports.DeviceRules;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The published devices, numbered, with a cache of the requests that they match. Valid while the slices are the same objects. */
final class DeviceCatalog {
  private static final int MAX_CACHED_REQUESTS = 4096;

  /** One way to satisfy a request. */
  record Alternative(List<String> selectors, long count, Map<String, ExactQuantity> capacity) {}

  private record Entry(String driver, Device device, boolean local, Map<String, ExactQuantity> capacity) {}

  private final Set<ResourceSlice> slices = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Supplier<DeviceRules> deviceRules;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<String, Integer> numbers = new HashMap<>();
  private final Map<String, List<Integer>> byNode = new HashMap<>();
  /** The amount of each shared counter, by its pool, set and name. */
  private final Map<List<String>, ExactQuantity> counterTotals = new HashMap<>();
  /** The share of each counter that each device draws, by node. */
  private final Map<String, Map<List<String>, Map<Integer, Integer>>> drawsByNode = new HashMap<>();
  private final Map<String, BitSet> selected = new HashMap<>();
  private final Map<List<Alternative>, Optional<Demand>> demands = new HashMap<>();

  DeviceCatalog(List<ResourceSlice> published, Supplier<DeviceRules> deviceRules) {
    this.deviceRules = deviceRules;
    slices.addAll(published);
    Map<String, Long> newest = published.stream().collect(Collectors.toMap(DeviceCatalog::pool, DeviceCatalog::generation, Math::max));
    List<ResourceSlice> current = published.stream()
        .filter(slice -> generation(slice) == newest.getOrDefault(pool(slice), 0L))
        .sorted(Comparator.comparing(DeviceCatalog::pool).thenComparing(slice -> slice.getMetadata().getName()))
        .toList();
    for (ResourceSlice slice : current) {
      slice.getSpec().getSharedCounters().forEach(set -> set.getCounters()
          .forEach(
              (name, counter) -> counterTotals.put(Arrays.asList(pool(slice), set.getName(), name), ExactQuantity.of(counter.getValue()))));
    }
    current.forEach(slice -> slice.getSpec().getDevices().forEach(device -> add(slice, device)));
  }

  private void add(ResourceSlice slice, Device device) {
    String node = device.getNodeName() != null ? device.getNodeName() : slice.getSpec().getNodeName();
    boolean local = node != null && !node.isEmpty();
    if (local) {
      numbers.put(pool(slice) + "/" + device.getName(), entries.size());
      byNode.computeIfAbsent(node, name -> new ArrayList<>()).add(entries.size());
      device.getConsumesCounters().forEach(use -> use.getCounters()
          .forEach((name, counter) -> addDraw(node, Arrays.asList(pool(slice), use.getCounterSet(), name), counter.getValue())));
    }
    String driver = slice.getSpec().getDriver();
    Map<String, ExactQuantity> capacity = new HashMap<>();
    device.getCapacity().forEach((name, amount) -> capacity.put(qualified(driver, name), ExactQuantity.of(amount.getValue())));
    entries.add(new Entry(driver, device, local, capacity));
  }

  /** Adds the draw of the device that gets the next number. A counter that is not published is left to validation. */
  private void addDraw(String node, List<String> counter, @Nullable Quantity amount) {
    ExactQuantity total = counterTotals.get(counter);
    if (amount != null && total != null && total.signum() > 0) {
      ExactQuantity drawn = ExactQuantity.of(amount);
      drawsByNode.computeIfAbsent(node, name -> new LinkedHashMap<>()).computeIfAbsent(counter, key -> new TreeMap<>())
          .put(entries.size(), drawn.compareTo(total) > 0 ? PodDevices.WHOLE + 1 : fraction(drawn, total));
    }
  }

  /** Returns {@link SnapshotNode#counters}, without those that repeat another or suffice for all devices at once. */
  List<Map<Integer, Integer>> countersOf(String node) {
    return drawsByNode.getOrDefault(node, Map.of()).values().stream().distinct()
        .filter(draws -> draws.values().stream().mapToLong(Integer::longValue).sum() > PodDevices.WHOLE).map(Collections::unmodifiableMap)
        .toList();
  }

  private static int fraction(ExactQuantity amount, ExactQuantity total) {
    return amount.exactMilliValueCeil().multiply(BigInteger.valueOf(PodDevices.WHOLE)).divide(total.exactMilliValueCeil()).intValue();
  }

  boolean isReusableFor(List<ResourceSlice> published) {
    return demands.size() < MAX_CACHED_REQUESTS && published.size() == slices.size() && slices.containsAll(published);
  }

  List<Integer> devicesOf(String node) {
    return byNode.getOrDefault(node, List.of());
  }

  /** Adds the shares of node-local devices that are allocated to the claim. */
  void addAllocated(ResourceClaim claim, Map<Integer, Integer> shares) {
    if (claim.getStatus() == null || claim.getStatus().getAllocation() == null || claim.getStatus().getAllocation().getDevices() == null) {
      return;
    }
    for (DeviceRequestAllocationResult result : claim.getStatus().getAllocation().getDevices().getResults()) {
      Integer number = numbers.get(result.getDriver() + "/" + result.getPool() + "/" + result.getDevice());
      if (number != null && !Boolean.TRUE.equals(result.getAdminAccess())) {
        int share = share(entries.get(number), exact(result.getConsumedCapacity()));
        shares.merge(number, Math.min(PodDevices.WHOLE, share), Integer::sum);
      }
    }
  }

  /** Returns the weakest demand that covers all alternatives; empty if a device that is not tied to one node can serve the request. */
  Optional<Demand> demand(List<Alternative> alternatives) {
    return demands.computeIfAbsent(alternatives, this::match);
  }

  private Optional<Demand> match(List<Alternative> alternatives) {
    int[] shares = new int[entries.size()];
    Arrays.fill(shares, Demand.UNSUITABLE);
    long count = Short.MAX_VALUE;
    for (Alternative alternative : alternatives) {
      count = Math.min(count, alternative.count());
      var matching = new BitSet();
      matching.set(0, entries.size());
      alternative.selectors().forEach(expression -> matching.and(selected.computeIfAbsent(expression, this::select)));
      if (matching.stream().anyMatch(number -> !entries.get(number).local())) {
        return Optional.empty();
      }
      matching.stream().forEach(number -> shares[number] = Math.min(shares[number], share(entries.get(number), alternative.capacity())));
    }
    return Optional.of(new Demand((int) count, shares));
  }

  private BitSet select(String expression) {
    var matching = new BitSet();
    for (int number = 0; number < entries.size(); number++) {
      matching.set(number, deviceRules.get().selects(expression, entries.get(number).driver(), entries.get(number).device()));
    }
    return matching;
  }

  /** Returns the largest fraction taken of any capacity, rounded down so that three thirds fit. */
  private static int share(Entry entry, Map<String, ExactQuantity> requested) {
    Map<String, ExactQuantity> amounts = new HashMap<>();
    entry.device().getCapacity().forEach((name, capacity) -> {
      Quantity byDefault = capacity.getRequestPolicy() == null ? null : capacity.getRequestPolicy().getDefault();
      amounts.put(qualified(entry.driver(), name), ExactQuantity.of(byDefault == null ? capacity.getValue() : byDefault));
    });
    requested.forEach((name, amount) -> amounts.put(qualified(entry.driver(), name), amount));
    int share = 0;
    for (Map.Entry<String, ExactQuantity> amount : amounts.entrySet()) {
      ExactQuantity total = entry.capacity().get(amount.getKey());
      if (total == null || total.compareTo(amount.getValue()) < 0) {
        return Demand.UNSUITABLE;
      }
      if (!total.isZero()) {
        share = Math.max(share, fraction(amount.getValue(), total));
      }
    }
    return Boolean.TRUE.equals(entry.device().getAllowMultipleAllocations()) ? share : PodDevices.WHOLE;
  }

  static Map<String, ExactQuantity> exact(Map<String, Quantity> amounts) {
    return amounts.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, amount -> ExactQuantity.of(amount.getValue())));
  }

  private static String qualified(String driver, String name) {
    return name.contains("/") ? name : driver + "/" + name;
  }

  private static String pool(ResourceSlice slice) {
    return slice.getSpec().getDriver() + "/" + slice.getSpec().getPool().getName();
  }

  private static long generation(ResourceSlice slice) {
    return Objects.requireNonNullElse(slice.getSpec().getPool().getGeneration(), 0L);
  }
}
