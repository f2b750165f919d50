package io.berth.dynamicresources;

import static java.util.Objects.requireNonNullElse;

import io.berth.dynamicresources.slices.PoolId;
import io.berth.objects.internal.devices.SelectorEvaluator;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSelector;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableResource;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The published devices that take CPUs or memory of their node. Owned by the scheduler's thread; Filter calls {@link #resourcesOf} from
 * others while that one waits.
 */
final class NodeResourceDevices {
  private final SelectorEvaluator selectors;
  private final Map<String, Published> bySlice = new HashMap<>();
  private final Map<PoolId, Map<String, Published>> byPool = new HashMap<>();
  private final Map<String, Integer> poolsByDriver = new TreeMap<>();
  private final Map<String, Selection> byClass = new HashMap<>();

  /** Those devices of one slice, by name. */
  private record Published(PoolId pool, Map<String, Device> devices) {}

  /** The slices in which a class selects such a device. They are examined only until one is known. */
  private record Selection(DeviceClass deviceClass, Set<String> matching, Set<String> unexamined) {}

  NodeResourceDevices(SelectorEvaluator selectors) {
    this.selectors = selectors;
  }

  /** Adds or replaces a slice that has a driver and a pool. */
  void put(ResourceSlice slice) {
    String name = slice.getMetadata().getName();
    remove(name);
    Map<String, Device> devices = new LinkedHashMap<>();
    Stream.ofNullable(slice.getSpec().getDevices()).flatMap(List::stream)
        .filter(device -> device.getNodeAllocatableResources() != null && !device.getNodeAllocatableResources().isEmpty())
        .forEach(device -> devices.put(device.getName(), device));
    if (devices.isEmpty()) {
      return;
    }
    var published = new Published(new PoolId(slice.getSpec().getDriver(), slice.getSpec().getPool().getName()), devices);
    bySlice.put(name, published);
    if (!byPool.containsKey(published.pool)) {
      poolsByDriver.merge(published.pool.driver(), 1, Integer::sum);
    }
    byPool.computeIfAbsent(published.pool, pool -> new TreeMap<>()).put(name, published);
    byClass.values().forEach(selection -> selection.unexamined.add(name));
  }

  void remove(String slice) {
    Published gone = bySlice.remove(slice);
    if (gone == null) {
      return;
    }
    Map<String, Published> others = byPool.getOrDefault(gone.pool, new HashMap<>());
    others.remove(slice);
    if (others.isEmpty()) {
      byPool.remove(gone.pool);
      poolsByDriver.computeIfPresent(gone.pool.driver(), (driver, pools) -> pools == 1 ? null : pools - 1);
    }
    for (Selection selection : byClass.values()) {
      selection.matching.remove(slice);
      selection.unexamined.remove(slice);
    }
  }

  boolean isEmpty() {
    return bySlice.isEmpty();
  }

  /** Returns the drivers that publish such devices, sorted. */
  Set<String> drivers() {
    return poolsByDriver.keySet();
  }

  /** Returns what an allocated device takes, by the name of the resource. Access for monitoring takes nothing. */
  Map<String, NodeAllocatableResource> resourcesOf(DeviceRequestAllocationResult result) {
    if (Boolean.TRUE.equals(result.getAdminAccess())) {
      return Map.of();
    }
    return byPool.getOrDefault(new PoolId(result.getDriver(), result.getPool()), Map.of()).values().stream()
        .flatMap(slice -> Stream.ofNullable(slice.devices.get(result.getDevice()))).findFirst()
        .map(Device::getNodeAllocatableResources).orElse(Map.of());
  }

  /** Returns whether the class selects any such device. */
  boolean areSelectedBy(DeviceClass deviceClass) {
    Selection selection = byClass.get(deviceClass.getMetadata().getName());
    if (selection == null || !selectorsOf(selection.deviceClass).equals(selectorsOf(deviceClass))) {
      selection = new Selection(deviceClass, new HashSet<>(), new LinkedHashSet<>(bySlice.keySet()));
      byClass.put(deviceClass.getMetadata().getName(), selection);
    }
    for (Iterator<String> slices = selection.unexamined.iterator(); selection.matching.isEmpty() && slices.hasNext(); slices.remove()) {
      String name = slices.next();
      if (Stream.ofNullable(bySlice.get(name)).anyMatch(slice -> selectsAny(deviceClass, slice))) {
        selection.matching.add(name);
      }
    }
    return !selection.matching.isEmpty();
  }

  private boolean selectsAny(DeviceClass deviceClass, Published slice) {
    List<String> expressions = selectorsOf(deviceClass).stream()
        .map(selector -> selector.getCel() == null ? "" : requireNonNullElse(selector.getCel().getExpression(), "")).toList();
    return slice.devices.values().stream()
        .anyMatch(device -> expressions.stream().allMatch(expression -> selectors.matches(expression, slice.pool.driver(), device)));
  }

  private static List<DeviceSelector> selectorsOf(DeviceClass deviceClass) {
    return deviceClass.getSpec() == null ? List.of() : requireNonNullElse(deviceClass.getSpec().getSelectors(), List.of());
  }
}
