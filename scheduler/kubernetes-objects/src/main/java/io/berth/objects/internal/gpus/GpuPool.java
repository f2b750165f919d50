package io.berth.objects.internal.gpus;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.resource.v1.Counter;
import io.fabric8.kubernetes.api.model.resource.v1.CounterSet;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttribute;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCounterConsumption;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The physical GPUs behind the devices of one DRA pool. Immutable.
 *
 * <p>A counter set is one GPU, and so are the fixed partitions that name one parent or one PCI address. Any other device is a GPU by
 * itself, unless its type says that it is none. Some drivers put several whole chips into one counter set, and do not state how many. Such
 * a set still counts as one GPU, and {@link #mayHideChips} reports it.
 *
 * <p>A partition is the mean of its fractions of the set's counters; a fixed one is its fraction of its siblings' memory. The largest
 * fraction would not do, since drivers give each memory slice a counter of its own, which one partition takes whole. A device beside which
 * no other fits is the whole GPU.
 *
 * <p>For example, a set has 80Gi of memory and 100 cores. A partition of 20Gi and 15 cores is (0.25 + 0.15) / 2 = 0.2 GPUs. The partitions
 * that fit together never add up to more than 1.
 */
public final class GpuPool {
  /** The node of devices that are not local to one. */
  public static final String NO_NODE = "";

  /** The attributes by which the drivers of NVIDIA and AMD name the GPU of a fixed partition. */
  private static final List<String> PARENT = List.of("parentUUID", "parentPciAddr", "parentDeviceID");
  /** The types of devices that are a whole GPU. NVIDIA's driver may offer one GPU both for containers and for pass-through. */
  private static final Set<String> WHOLE_TYPES = Set.of("gpu", "vfio", "amdgpu");
  /** The types of the devices that NVIDIA's driver lists beside its GPUs, for their administration and for its links between nodes. */
  private static final Set<String> NO_GPU_TYPES = Set.of("admin", "imex-channel");
  private static final Set<String> PARTITION_TYPES = Set.of("mig", "amdgpu-partition");
  private static final String MEMORY = "memory";

  private final String driver;
  private final String name;
  private final Map<String, Device> devices = new LinkedHashMap<>();
  private final Map<String, GpuPart> parts = new HashMap<>();
  private final Map<String, Integer> gpusByNode = new TreeMap<>();
  private final List<Gpu> gpus = new ArrayList<>();
  private final Map<String, String> gpuByDevice = new HashMap<>();
  private boolean mayHideChips;

  private record Gpu(String node, List<String> devices) {}

  /** Reads the slices of one pool, of which there must be at least one. Those of older generations offer nothing. */
  public GpuPool(Collection<ResourceSliceSpec> slices) {
    driver = slices.iterator().next().getDriver();
    name = requireNonNullElse(slices.iterator().next().getPool().getName(), "");
    long newest = slices.stream().mapToLong(GpuPool::generation).max().orElseThrow();
    var reading = new Reading();
    slices.stream().filter(slice -> generation(slice) == newest).forEach(reading::add);
    reading.measure();
    nameGpus();
  }

  /** If a device draws on several GPUs, its size says nothing about any one of them. */
  private void nameGpus() {
    for (Gpu gpu : gpus) {
      String id = key(driver, name) + "/" + gpu.devices.get(0);
      gpu.devices.forEach(device -> gpuByDevice.put(device, id));
    }
    if (gpuByDevice.size() < gpus.stream().mapToInt(gpu -> gpu.devices.size()).sum()) {
      gpuByDevice.clear();
    }
  }

  /** Returns the key of a pool in the cluster. */
  public static String key(@Nullable String driver, @Nullable String pool) {
    return driver + "/" + pool;
  }

  private static long generation(ResourceSliceSpec slice) {
    return requireNonNullElse(slice.getPool().getGeneration(), 0L);
  }

  public String driver() {
    return driver;
  }

  public String name() {
    return name;
  }

  /** Returns a name for the physical GPU of a device that is unique in the cluster, or the empty string if there is no single one. */
  public String gpuOf(String device) {
    return gpuByDevice.getOrDefault(device, "");
  }

  /** Returns the {@linkplain #gpuOf names} of a node's GPUs whose devices all pass the test. */
  public List<String> gpusWithOnly(Predicate<Device> test, String node) {
    return gpus.stream().filter(gpu -> gpu.node.equals(node) && gpu.devices.stream().map(devices::get).allMatch(test))
        .map(gpu -> gpuOf(gpu.devices.get(0))).toList();
  }

  /** Returns the devices, which are borrowed from the slices. */
  public Collection<Device> devices() {
    return Collections.unmodifiableCollection(devices.values());
  }

  /** Returns the part of a GPU that the device with this name is, or {@code null} if the pool has no such device. */
  public @Nullable GpuPart part(String device) {
    return parts.get(device);
  }

  /** Returns the number of GPUs for each node that a device names, and for {@link #NO_NODE}. */
  public Map<String, Integer> gpusByNode() {
    return Collections.unmodifiableMap(gpusByNode);
  }

  /** Returns whether a device of a GPU driver is a GPU or a part of one. */
  public static boolean isGpu(Device device) {
    return attribute(device, "type").noneMatch(NO_GPU_TYPES::contains);
  }

  /** Returns whether a counter set has room for two devices of which neither is known to be a partition. */
  boolean mayHideChips() {
    return mayHideChips;
  }

  /** One device's use of a GPU's counters, in thousandths. */
  private record Draw(String device, Map<String, BigInteger> amounts) {}

  private final class Reading {
    private final Map<String, String> nodes = new HashMap<>();
    private final Map<String, Map<String, BigInteger>> counters = new HashMap<>();
    private final Map<String, List<Draw>> bySet = new LinkedHashMap<>();
    private final Map<String, List<Device>> byParent = new LinkedHashMap<>();
    private final List<Device> whole = new ArrayList<>();
    private final Map<String, Ratio> sizes = new HashMap<>();

    void add(ResourceSliceSpec slice) {
      for (CounterSet set : requireNonNullElse(slice.getSharedCounters(), List.<CounterSet>of())) {
        counters.put(set.getName(), amounts(set.getCounters()));
      }
      for (Device device : requireNonNullElse(slice.getDevices(), List.<Device>of())) {
        if (devices.putIfAbsent(device.getName(), device) == null) {
          String node = requireNonNullElse(slice.getNodeName(), requireNonNullElse(device.getNodeName(), NO_NODE));
          nodes.put(device.getName(), node);
          gpusByNode.putIfAbsent(node, 0);
          group(device);
        }
      }
    }

    private void group(Device device) {
      List<DeviceCounterConsumption> uses = requireNonNullElse(device.getConsumesCounters(), List.of());
      boolean isWhole = attribute(device, "type").anyMatch(WHOLE_TYPES::contains);
      String parent = PARENT.stream().flatMap(name -> attribute(device, name)).findFirst().orElse(isWhole ? null : addressOf(device));
      if (!isGpu(device)) {
        sizes.put(device.getName(), Ratio.ZERO);
      } else if (!uses.isEmpty()) {
        uses.forEach(use -> bySet.computeIfAbsent(use.getCounterSet(), _ -> new ArrayList<>())
            .add(new Draw(device.getName(), amounts(use.getCounters()))));
      } else if (parent != null) {
        byParent.computeIfAbsent(parent, _ -> new ArrayList<>()).add(device);
      } else {
        whole.add(device);
      }
    }

    /** Returns the device's node and its PCI address there, or {@code null} if it lacks either. */
    private @Nullable String addressOf(Device device) {
      String node = nodeOf(device.getName());
      return node.equals(NO_NODE) ? null : attribute(device, "pciBusID").findFirst().map(bus -> node + "/" + bus).orElse(null);
    }

    void measure() {
      bySet.forEach((set, draws) -> measureSet(draws, counters.getOrDefault(set, Map.of())));
      Set<String> counted = new HashSet<>();
      for (List<Device> siblings : byParent.values()) {
        measureFixedPartitions(siblings);
        List<String> addresses = siblings.stream().map(this::addressOf).filter(Objects::nonNull).toList();
        if (Collections.disjoint(counted, addresses)) { // a driver may list a GPU both with a parent and without
          countGpu(siblings.stream().map(Device::getName));
        }
        counted.addAll(addresses);
      }
      for (Device device : whole) {
        sizes.put(device.getName(), Ratio.ONE);
        String address = addressOf(device);
        boolean isFirstAtAddress = address == null || counted.add(address);
        if (isFirstAtAddress && attribute(device, "uuid").noneMatch(byParent::containsKey)) { // or its partitions have counted it
          countGpu(Stream.of(device.getName()));
        }
      }
      Map<GpuPart, GpuPart> distinct = new HashMap<>();
      devices.forEach((name, device) -> parts.put(name,
          distinct.computeIfAbsent(GpuPart.of(device, nodeOf(name), sizes.getOrDefault(name, Ratio.ONE)), first -> first)));
    }

    private void measureSet(List<Draw> draws, Map<String, BigInteger> published) {
      countGpu(draws.stream().map(Draw::device));
      Map<String, BigInteger> totals = new HashMap<>(published);
      totals.keySet().removeIf(counter -> draws.stream().allMatch(draw -> amount(draw, counter).signum() == 0));
      for (Draw draw : draws) {
        boolean alone = fitsAlone(draw, draws, totals);
        // Until the slice with the counters has arrived, no partition is known to be small.
        sizes.merge(draw.device, alone || published.isEmpty() ? Ratio.ONE : Ratio.meanFraction(draw.amounts, totals), Ratio::plus);
      }
      List<Draw> possibleChips = draws.stream().filter(draw -> !isPartition(draw)).toList();
      mayHideChips |= !published.isEmpty() && possibleChips.stream().anyMatch(draw -> !fitsAlone(draw, possibleChips, totals));
    }

    /** Whole chips have memory of their own, so devices that divide a counter of memory are parts of one chip. */
    private boolean isPartition(Draw draw) {
      Device device = requireNonNull(devices.get(draw.device));
      if (attribute(device, "type").anyMatch(WHOLE_TYPES::contains)) {
        return false;
      }
      return attribute(device, "type").anyMatch(PARTITION_TYPES::contains) || draw.amounts.keySet().stream().anyMatch(GpuPart::isMemory)
          || Stream.concat(PARENT.stream(), Stream.of("profile")).flatMap(name -> attribute(device, name)).findAny().isPresent();
    }

    private void measureFixedPartitions(List<Device> siblings) {
      BigInteger all = siblings.stream().map(GpuPool::memory).reduce(BigInteger.ZERO, BigInteger::add);
      siblings.forEach(
          device -> sizes.put(device.getName(), all.signum() == 0 ? Ratio.of(1, siblings.size()) : new Ratio(memory(device), all)));
    }

    /** The GPU belongs to the first node that one of its devices names. */
    private void countGpu(Stream<String> itsDevices) {
      List<String> names = itsDevices.toList();
      String node = names.stream().map(this::nodeOf).filter(each -> !each.equals(NO_NODE)).findFirst().orElse(NO_NODE);
      gpus.add(new Gpu(node, names));
      gpusByNode.merge(node, 1, Integer::sum);
    }

    private String nodeOf(String device) {
      return nodes.getOrDefault(device, NO_NODE);
    }
  }

  private static boolean fitsAlone(Draw draw, List<Draw> others, Map<String, BigInteger> totals) {
    return others.stream().noneMatch(other -> !other.device.equals(draw.device) && fitTogether(draw, other, totals));
  }

  private static boolean fitTogether(Draw one, Draw other, Map<String, BigInteger> totals) {
    return totals.entrySet().stream()
        .allMatch(total -> amount(one, total.getKey()).add(amount(other, total.getKey())).compareTo(total.getValue()) <= 0);
  }

  private static BigInteger amount(Draw draw, String counter) {
    return draw.amounts.getOrDefault(counter, BigInteger.ZERO);
  }

  private static Map<String, BigInteger> amounts(@Nullable Map<String, Counter> counters) {
    Map<String, BigInteger> amounts = new HashMap<>();
    requireNonNullElse(counters, Map.<String, Counter>of())
        .forEach((name, counter) -> amounts.put(name, GpuPart.milli(counter.getValue())));
    return amounts;
  }

  private static BigInteger memory(Device device) {
    return named(device.getCapacity(), MEMORY).map(capacity -> GpuPart.milli(capacity.getValue())).findFirst().orElse(BigInteger.ZERO);
  }

  private static Stream<String> attribute(Device device, String name) {
    return named(device.getAttributes(), name).map(DeviceAttribute::getString).filter(value -> value != null && !value.isEmpty());
  }

  private static <T> Stream<T> named(@Nullable Map<String, T> byName, String name) {
    return Stream.ofNullable(byName).map(Map::entrySet).flatMap(Set::stream)
        .filter(entry -> GpuPart.withoutDomain(entry.getKey()).equals(name)).map(Map.Entry::getValue);
  }
}
