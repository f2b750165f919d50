package io.berth.objects.internal.gpus;

import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The GPUs that nodes offer, through device plugins and through DRA. A vendor's device plugin and its DRA driver publish the same GPUs, so
 * on each node only the larger of the two numbers counts. Not thread-safe; reading methods change nothing.
 */
public final class GpuSupply {
  private final Map<String, Resources> allocatable = new HashMap<>();
  private final Map<String, String> poolOfSlice = new HashMap<>();
  private final Map<String, Map<String, ResourceSliceSpec>> slicesByPool = new HashMap<>();
  private final Map<String, GpuPool> pools = new HashMap<>();
  private final Map<String, List<GpuPool>> poolsByNode = new HashMap<>();
  /** The number of nodes that offer each extended resource, and of slices of each driver. */
  private final Map<String, Integer> publishers = new TreeMap<>();
  /** By driver, the number of pools that may have more chips than are counted. */
  private final Map<String, Integer> poolsHidingChips = new TreeMap<>();
  private GpuNames names = GpuNames.USUAL;

  /** The replacement of a pool. A pool that is new has no old version, one that is gone no new version, and one without GPUs neither. */
  public record PoolChange(String key, @Nullable GpuPool before, @Nullable GpuPool after) {
    /** Returns the nodes whose GPUs may have changed. */
    public List<String> nodes() {
      return Stream.concat(Stream.ofNullable(before), Stream.ofNullable(after)).flatMap(pool -> pool.gpusByNode().keySet().stream())
          .distinct().toList();
    }
  }

  public GpuNames names() {
    return names;
  }

  /** Sets the names that count, and returns the pools that this may have changed. */
  public List<PoolChange> setNames(GpuNames value) {
    boolean same = names.equals(value);
    names = value;
    return same ? List.of() : readAgain(new TreeSet<>(slicesByPool.keySet()));
  }

  /** Records a node's allocatable resources, which are empty for a deleted node, and returns whether its extended resources changed. */
  public boolean setNode(String node, Resources resources) {
    Resources before = allocatable.getOrDefault(node, Resources.EMPTY);
    var extended = Resources.builder();
    resources.names().stream().filter(name -> name.isExtended() && resources.get(name) > 0)
        .forEach(name -> extended.add(name, resources.get(name)));
    Resources after = extended.build();
    allocatable.compute(node, (_, old) -> after.isEmpty() ? null : after);
    after.names().forEach(name -> countPublisher(name.name(), 1));
    before.names().forEach(name -> countPublisher(name.name(), -1));
    return !before.equals(after);
  }

  /** Records a slice, or its deletion, and returns the pools that have changed. */
  public List<PoolChange> setSlice(String name, @Nullable ResourceSliceSpec spec) {
    var changed = new TreeSet<String>();
    String oldKey = poolOfSlice.remove(name);
    Map<String, ResourceSliceSpec> siblings = oldKey == null ? null : slicesByPool.get(oldKey);
    ResourceSliceSpec old = siblings == null ? null : siblings.remove(name);
    if (old != null) {
      countPublisher(old.getDriver(), -1);
      slicesByPool.remove(oldKey, Map.of());
      changed.add(oldKey);
    }
    if (spec != null && spec.getPool() != null && spec.getDriver() != null) {
      String key = GpuPool.key(spec.getDriver(), spec.getPool().getName());
      poolOfSlice.put(name, key);
      slicesByPool.computeIfAbsent(key, _ -> new TreeMap<>()).put(name, spec);
      countPublisher(spec.getDriver(), 1);
      changed.add(key);
    }
    return readAgain(changed);
  }

  private void countPublisher(String name, int difference) {
    publishers.merge(name, difference, Integer::sum);
    publishers.remove(name, 0);
  }

  private void countIfHidingChips(@Nullable GpuPool pool, int difference) {
    if (pool != null && pool.mayHideChips()) {
      poolsHidingChips.merge(pool.driver(), difference, Integer::sum);
      poolsHidingChips.remove(pool.driver(), 0);
    }
  }

  private List<PoolChange> readAgain(Collection<String> keys) {
    List<PoolChange> changes = new ArrayList<>();
    for (String key : keys) {
      Collection<ResourceSliceSpec> slices = slicesByPool.getOrDefault(key, Map.of()).values();
      GpuPool after = slices.stream().anyMatch(slice -> names.isDriver(slice.getDriver())) ? new GpuPool(slices) : null;
      GpuPool before = after == null ? pools.remove(key) : pools.put(key, after);
      if (before != null) {
        before.gpusByNode().keySet()
            .forEach(node -> poolsByNode.computeIfPresent(node, (_, own) -> own.remove(before) && own.isEmpty() ? null : own));
      }
      if (after != null) {
        after.gpusByNode().keySet().forEach(node -> poolsByNode.computeIfAbsent(node, _ -> new ArrayList<>(1)).add(after));
      }
      countIfHidingChips(before, -1);
      countIfHidingChips(after, 1);
      changes.add(new PoolChange(key, before, after));
    }
    return changes;
  }

  /** Returns the pool of GPUs with this {@linkplain GpuPool#key key}, or {@code null}. */
  public @Nullable GpuPool pool(String key) {
    return pools.get(key);
  }

  /** Returns the pools with a GPU device of this node, or of {@link GpuPool#NO_NODE}. */
  public List<GpuPool> poolsOn(String node) {
    return Collections.unmodifiableList(poolsByNode.getOrDefault(node, List.of()));
  }

  /** Returns the nodes that have GPU devices, in no order. */
  public Collection<String> nodesWithDevices() {
    return Collections.unmodifiableSet(poolsByNode.keySet());
  }

  /** Returns the nodes that have extended resources or GPU devices, sorted. */
  public List<String> nodes() {
    return Stream.concat(allocatable.keySet().stream(), poolsByNode.keySet().stream()).distinct().sorted().toList();
  }

  /** Returns the keys of the pools whose drivers do not count, in no order. */
  public List<String> otherPools() {
    return slicesByPool.keySet().stream().filter(key -> !pools.containsKey(key)).toList();
  }

  /** Returns the slices of one of the {@link #otherPools}. Any other key has none. */
  public Collection<ResourceSliceSpec> slicesOfOtherPool(String key) {
    return pools.containsKey(key) ? List.of() : Collections.unmodifiableCollection(slicesByPool.getOrDefault(key, Map.of()).values());
  }

  /** Returns whether a device plugin offers the resource on a node, or for the empty name on any node. */
  public boolean offers(String node, ResourceName resource) {
    return node.isEmpty() ? publishers.containsKey(resource.name()) : allocatable.getOrDefault(node, Resources.EMPTY).get(resource) > 0;
  }

  /** Returns the GPUs of a node, or of {@link GpuPool#NO_NODE}. */
  public BigDecimal on(String node) {
    Map<String, BigDecimal> byVendor = new HashMap<>();
    for (GpuPool pool : poolsOn(node)) {
      byVendor.merge(GpuNames.vendorOf(pool.driver()), BigDecimal.valueOf(pool.gpusByNode().getOrDefault(node, 0)), BigDecimal::add);
    }
    Map<String, BigDecimal> ofPlugins = new HashMap<>();
    allocatable.getOrDefault(node, Resources.EMPTY).forEach((name, amount) -> ofPlugins.merge(GpuNames.vendorOf(name.name()),
        names.perUnit(name).multiply(BigDecimal.valueOf(amount)), BigDecimal::add));
    ofPlugins.forEach((vendor, gpus) -> byVendor.merge(vendor, gpus, BigDecimal::max));
    return byVendor.values().stream().reduce(BigDecimal.ZERO, BigDecimal::add);
  }

  /** Returns the drivers with a counter set that counts as one GPU, but may hold several whole chips; sorted. */
  public List<String> driversHidingChips() {
    return List.copyOf(poolsHidingChips.keySet());
  }

  /** Returns the extended resources and drivers that the cluster has, sorted. */
  public List<String> published() {
    return List.copyOf(publishers.keySet());
  }
}
