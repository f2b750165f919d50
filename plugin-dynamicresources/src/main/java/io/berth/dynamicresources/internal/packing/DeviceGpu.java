package io.berth.dynamicresources.internal.packing;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.internal.allocator.AllocatorAccess;
import io.berth.dynamicresources.internal.packing.GpuLayout.Option;
import io.berth.dynamicresources.internal.packing.GpuLayout.Part;
import io.berth.dynamicresources.internal.slices.Capacity;
import io.berth.dynamicresources.internal.slices.CounterUse;
import io.berth.dynamicresources.internal.slices.Device;
import io.berth.dynamicresources.internal.slices.PoolAccess;
import io.berth.dynamicresources.internal.slices.PoolLedger;
import io.berth.dynamicresources.internal.slices.PoolModel;
import io.berth.dynamicresources.internal.slices.PoolView;
import io.berth.dynamicresources.slices.DeviceUsage;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.resource.ExactQuantity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A GPU of a DRA driver: one device without counters, or all devices that share counter sets. */
final class DeviceGpu implements Gpu {
  private final PoolModel pool;
  private final List<Integer> numbers;
  private final List<Device> devices;
  /** The pool's numbers of the counters. A device without any gets one counter of 1 in the layout. */
  private final List<Integer> counters;
  private final GpuLayout layout;
  private @Nullable PoolLedger lastLedger;
  private Amounts lastLeft;

  /** Devices by their numbers in the pool, and the counter sets that connect them. */
  private record Group(Set<Integer> numbers, Set<Integer> sets) {}

  private DeviceGpu(PoolModel pool, Group group, boolean sharing) {
    this.pool = pool;
    numbers = List.copyOf(group.numbers);
    devices = numbers.stream().map(pool::device).toList();
    counters = numbers.stream().flatMap(number -> draws(number).keySet().stream()).distinct().sorted().toList();
    layout = layOut(Math.max(1, group.sets.size()) * GpuLayout.ONE_GPU, sharing);
    lastLeft = layout.totals();
  }

  /**
   * Returns the node's own GPUs in a pool. Devices that several nodes can use are not lost to any of them, and are left out.
   *
   * @param sharing whether devices can be shared at all
   */
  static List<DeviceGpu> of(PoolView pool, String node, boolean sharing) {
    if (!pool.isUsable() || !PoolAccess.hasLongCounters(pool.model())) {
      return List.of();
    }
    List<Group> groups = new ArrayList<>();
    for (int i = 0; i < pool.size(); i++) {
      if (node.equals(pool.device(i).nodeName())) {
        CounterUse use = pool.model().counterUse(pool.number(i));
        var joined = new Group(new TreeSet<>(Set.of(pool.number(i))), new HashSet<>(use == null ? List.of() : PoolAccess.sets(use)));
        List<Group> connected = groups.stream().filter(group -> !Collections.disjoint(group.sets, joined.sets)).toList();
        for (Group group : connected) {
          joined.numbers.addAll(group.numbers);
          joined.sets.addAll(group.sets);
        }
        groups.removeAll(connected);
        groups.add(joined);
      }
    }
    return groups.stream().map(group -> new DeviceGpu(pool.model(), group, sharing)).toList();
  }

  private Map<Integer, Long> draws(int number) {
    CounterUse use = pool.counterUse(number);
    return use == null ? Map.of() : PoolAccess.amounts(use);
  }

  private static List<Capacity> sharedCapacities(Device device, boolean sharing) {
    return sharing && device.allowsMultipleAllocations() ? device.capacities() : List.of();
  }

  private GpuLayout layOut(long size, boolean sharing) {
    int firstDevice = Math.max(1, counters.size());
    long[] totals = new long[firstDevice + devices.stream().mapToInt(device -> 1 + sharedCapacities(device, sharing).size()).sum()];
    for (int c = 0; c < firstDevice; c++) {
      totals[c] = counters.isEmpty() ? 1 : PoolAccess.free(pool.untouched(), counters.get(c));
    }
    List<Part> parts = new ArrayList<>();
    int next = firstDevice;
    for (int number : numbers) {
      long[] draw = new long[totals.length];
      draw[0] = counters.isEmpty() ? 1 : 0;
      draws(number).forEach((counter, amount) -> draw[counters.indexOf(counter)] = amount);
      draw[next] = 1;
      List<Capacity> capacities = sharedCapacities(pool.device(number), sharing);
      parts.add(new Part(next, capacities.size(), new Amounts(draw)));
      totals[next++] = 1;
      for (Capacity capacity : capacities) {
        totals[next++] = capacity.value().milliValueCeil();
      }
    }
    return new GpuLayout(size, firstDevice, new Amounts(totals), List.copyOf(parts));
  }

  @Override
  public GpuLayout layout() {
    return layout;
  }

  @Override
  public List<Device> devices() {
    return devices;
  }

  @Override
  public List<Option> optionsFor(Ask ask) {
    if (!(ask instanceof Ask.Device wanted)) {
      return List.of();
    }
    List<Option> options = new ArrayList<>(1);
    for (int i = 0; i < devices.size(); i++) {
      List<ExactQuantity> amounts = wanted.filter().amountsOn(devices.get(i));
      if (amounts != null) {
        boolean shareable = layout.parts().get(i).capacities() > 0 || (amounts.isEmpty() && devices.get(i).allowsMultipleAllocations());
        options.add(new Option(i, shareable ? share(layout.parts().get(i), amounts) : null));
      }
    }
    return Collections.unmodifiableList(options);
  }

  private Amounts share(Part part, List<ExactQuantity> amounts) {
    long[] share = new long[layout.totals().size()];
    for (int c = 0; c < part.capacities(); c++) {
      share[part.idle() + 1 + c] = amounts.get(c).milliValueCeil();
    }
    return new Amounts(share);
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a ledger is immutable, and replaced by each change
  public Amounts left(NodeInfo node, AllocatedState allocated) {
    PoolLedger ledger = AllocatorAccess.get().ledger(allocated, pool);
    if (ledger != lastLedger) {
      lastLedger = ledger;
      lastLeft = read(ledger);
    }
    return lastLeft;
  }

  private Amounts read(PoolLedger ledger) {
    long[] left = new long[layout.totals().size()];
    for (int i = 0; i < devices.size(); i++) {
      Part part = layout.parts().get(i);
      boolean taken = ledger.isTaken(numbers.get(i));
      DeviceUsage usage = ledger.usage(numbers.get(i));
      left[part.idle()] = taken || usage.isShared() ? 0 : 1;
      for (int c = 0; c < part.capacities() && !taken; c++) {
        int dimension = part.idle() + 1 + c;
        left[dimension] = layout.totals().get(dimension) - consumed(usage, devices.get(i), c);
      }
    }
    for (int c = 0; c < layout.counters(); c++) {
      left[c] = counters.isEmpty() ? left[layout.parts().get(0).idle()] : PoolAccess.free(ledger, counters.get(c));
    }
    return new Amounts(left);
  }

  /** A capacity's name may be written with or without the driver's domain. */
  private static long consumed(DeviceUsage usage, Device device, int capacity) {
    Map<String, ExactQuantity> consumed = usage.consumed();
    if (consumed == null) {
      return 0;
    }
    String domain = device.id().driver() + "/";
    String name = device.capacities().get(capacity).name();
    String alias = name.startsWith(domain) ? name.substring(domain.length()) : domain + name;
    return consumed.getOrDefault(name, ExactQuantity.ZERO).plus(consumed.getOrDefault(alias, ExactQuantity.ZERO)).milliValueCeil();
  }
}
