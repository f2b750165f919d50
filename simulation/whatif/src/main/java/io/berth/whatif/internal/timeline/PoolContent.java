package io.berth.whatif.internal.timeline;

import io.berth.framework.resource.ExactQuantity;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.objects.internal.gpus.GpuPart;
import io.berth.objects.internal.gpus.GpuPool;
import io.berth.objects.internal.gpus.Ratio;
import io.berth.whatif.internal.timeline.PoolUse.Count;
import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The devices of a pool and their use. A pool may span all nodes, so an allocation recounts only its own node and the devices that share
 * a counter with it, and only differences are reported. Not thread-safe.
 */
final class PoolContent {
  private final int pool;
  private final Map<Integer, List<DeviceRequestAllocationResult>> resultsByClaim = new HashMap<>();

  private @Nullable GpuPool gpus;
  private final Map<String, Entry> devices = new HashMap<>();
  private final Map<Integer, Entry> devicesByIndex = new HashMap<>();
  private final Map<CounterId, CounterUse> counters = new HashMap<>();
  private final Map<String, Count> byNode = new HashMap<>();

  private final Set<String> changedNodes = new TreeSet<>();
  private final Set<Integer> changedDevices = new TreeSet<>();
  private final Map<String, Count> reportedCounts = new HashMap<>();
  private final Map<Integer, String> reportedBlocks = new HashMap<>();

  private record CounterId(String set, String name) {}

  /** A device with its index in the history, and what it takes of the pool's counters. */
  private static final class Entry {
    final int index;
    final String node;
    final Map<CounterId, BigInteger> draws = new HashMap<>();
    int allocations;

    Entry(int index, String node) {
      this.index = index;
      this.node = node;
    }
  }

  /** The rest of a counter, the indexes of all devices that draw on it, and the names of the held ones that take some of it. */
  private static final class CounterUse {
    BigInteger left = BigInteger.ZERO;
    final List<Integer> devices = new ArrayList<>();
    final Set<String> takers = new HashSet<>();
  }

  /** Creates a pool without devices. */
  PoolContent(int pool) {
    this.pool = pool;
  }

  /**
   * Replaces the devices by those of the pool's latest generation, and counts the allocations again.
   *
   * @param indexes returns the index of a device from its node and name
   */
  void setSlices(List<ResourceSliceSpec> slices, ToIntBiFunction<String, String> indexes) {
    changedNodes.addAll(byNode.keySet());
    changedDevices.addAll(reportedBlocks.keySet());
    Stream.of(devices, devicesByIndex, counters, byNode).forEach(Map::clear);
    gpus = slices.isEmpty() || !GpuNames.USUAL.isDriver(slices.get(0).getDriver()) ? null : new GpuPool(slices);
    if (gpus != null) {
      gpus.gpusByNode().forEach((node, count) -> add(node, new Count(0, 0, count, Ratio.ZERO), 1));
    }
    Map<CounterId, BigInteger> totals = new HashMap<>();
    slices.forEach(slice -> orNone(slice.getSharedCounters()).forEach(set -> read(set.getName(), set.getCounters(), totals)));
    totals.forEach((id, total) -> counter(id).left = total);
    for (ResourceSliceSpec slice : slices) {
      for (Device device : slice.getDevices()) {
        String node = nodeOf(slice, device);
        var entry = new Entry(indexes.applyAsInt(node, device.getName()), node);
        if (devices.putIfAbsent(device.getName(), entry) == null) {
          devicesByIndex.put(entry.index, entry);
          add(node, new Count(1, 0, 0, Ratio.ZERO), 1);
          if (!totals.isEmpty()) {
            orNone(device.getConsumesCounters()).forEach(draw -> read(draw.getCounterSet(), draw.getCounters(), entry.draws));
            entry.draws.keySet().forEach(id -> counter(id).devices.add(entry.index));
          }
        }
      }
    }
    resultsByClaim.values().forEach(results -> results.forEach(result -> count(result, 1)));
  }

  /** Returns the node that the device is in; empty if several nodes reach it. */
  static String nodeOf(ResourceSliceSpec slice, Device device) {
    return Objects.toString(Boolean.TRUE.equals(slice.getPerDeviceNodeSelection()) ? device.getNodeName() : slice.getNodeName(), "");
  }

  private static <T> List<T> orNone(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  private static void read(String set, @Nullable Map<String, Counter> given, Map<CounterId, BigInteger> to) {
    if (given != null) {
      given.forEach((name, counter) -> to.put(new CounterId(set, name),
          counter.getValue() == null ? BigInteger.ZERO : ExactQuantity.of(counter.getValue()).exactMilliValueCeil()));
    }
  }

  /** Adds a result of the claim with this index. The pool need not have the device yet. */
  void allocate(int claim, DeviceRequestAllocationResult result) {
    resultsByClaim.computeIfAbsent(claim, _ -> new ArrayList<>()).add(result);
    count(result, 1);
  }

  /** Removes all results of the claim with this index. */
  void release(int claim) {
    orNone(resultsByClaim.remove(claim)).forEach(result -> count(result, -1));
  }

  /** Returns what differs since the last call, if anything does. */
  Optional<PoolUse> takeChange(int position) {
    Map<String, Count> counts = new TreeMap<>();
    for (String node : changedNodes) {
      Count now = byNode.getOrDefault(node, Count.NONE);
      Count before = Objects.requireNonNullElse(reportedCounts.put(node, now), Count.NONE);
      if (!now.equals(before)) {
        counts.put(node, now.minus(before));
      }
    }
    Map<Integer, String> blocks = new TreeMap<>();
    for (int device : changedDevices) {
      String now = whyBlocked(devicesByIndex.get(device));
      if (!now.equals(Objects.requireNonNullElse(reportedBlocks.put(device, now), ""))) {
        blocks.put(device, now);
      }
    }
    changedNodes.clear();
    changedDevices.clear();
    return counts.isEmpty() && blocks.isEmpty() ? Optional.empty() : Optional.of(new PoolUse(position, pool, counts, blocks));
  }

  /** Counts a result in, or with a sign of -1 out. One with admin access takes nothing. */
  private void count(DeviceRequestAllocationResult result, int sign) {
    Entry device = devices.get(result.getDevice());
    if (device == null || Boolean.TRUE.equals(result.getAdminAccess())) {
      return;
    }
    if (gpus != null) {
      GpuPart part = Objects.requireNonNull(gpus.part(result.getDevice()));
      add(part.node(), new Count(0, 0, 0, part.held(GpuPart.amounts(result.getConsumedCapacity()))), sign);
    }
    boolean wasBlocked = device.allocations > 0;
    device.allocations += sign;
    if (wasBlocked && device.allocations > 0) {
      return; // a shared device draws on its counters once
    }
    add(device.node, new Count(0, 1, 0, Ratio.ZERO), sign);
    device.draws.forEach((id, amount) -> {
      CounterUse counter = counter(id);
      counter.left = wasBlocked ? counter.left.add(amount) : counter.left.subtract(amount);
      if (wasBlocked) {
        counter.takers.remove(result.getDevice());
      } else if (amount.signum() > 0) {
        counter.takers.add(result.getDevice());
      }
      changedDevices.addAll(counter.devices);
    });
  }

  private void add(String node, Count count, int sign) {
    Count before = byNode.getOrDefault(node, Count.NONE);
    byNode.put(node, sign < 0 ? before.minus(count) : before.plus(count));
    changedNodes.add(node);
  }

  private CounterUse counter(CounterId id) {
    return counters.computeIfAbsent(id, _ -> new CounterUse());
  }

  /** Names the held devices that leave too little of a counter for a free one; empty if there are none. */
  private String whyBlocked(@Nullable Entry device) {
    if (device == null || device.allocations > 0) {
      return "";
    }
    List<String> rivals = device.draws.entrySet().stream().filter(draw -> draw.getValue().compareTo(counter(draw.getKey()).left) > 0)
        .flatMap(draw -> counter(draw.getKey()).takers.stream()).distinct().sorted().toList();
    return rivals.isEmpty() ? "" : "it shares counters with " + String.join(", ", rivals);
  }
}
