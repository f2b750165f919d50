package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The facts from nodes, slices and claims that turn a {@link GpuRequest} into a number of GPUs. */
final class GpuCatalog {
  private static final String MEMORY_LABEL = "nvidia.com/gpu.memory";
  private static final int SHARE_DECIMALS = 2;
  private static final long MIB = 1 << 20;
  /** Stands for the node of devices that are not local to one. */
  private static final String NO_NODE = "";

  private final Map<String, Long> memoryByNode = new HashMap<>();
  private final TreeMap<Long, Integer> nodesByMemory = new TreeMap<>();
  private final Map<String, GpuClaim> claims = new HashMap<>();
  private final Map<String, Slice> slices = new HashMap<>();
  private final Map<String, Long> gpusByNode = new HashMap<>();
  private final Map<String, Long> otherDevicesByNode = new HashMap<>();
  private final TreeMap<Long, Integer> nodesByGpus = new TreeMap<>();

  private record Slice(boolean gpus, Map<String, Long> devicesByNode) {}

  /** Returns the share of each of its GPUs that the request takes on a node. The empty name stands for the node with the largest GPUs. */
  BigDecimal share(GpuRequest request, String node) {
    if (request.memoryMiB() == 0) {
      return request.fraction();
    }
    Long size = node.isEmpty() ? nodesByMemory.floorKey(Long.MAX_VALUE) : memoryByNode.get(node);
    return size == null // a GPU of unknown size is charged whole
        ? BigDecimal.ONE
        : BigDecimal.valueOf(request.memoryMiB()).divide(BigDecimal.valueOf(size), SHARE_DECIMALS, RoundingMode.UP);
  }

  /** Returns the GPUs that a claim has, or can get at most on a node. The empty name stands for the node with the fewest GPUs. */
  BigDecimal claimed(String key, String node) {
    GpuClaim claim = claims.getOrDefault(key, GpuClaim.NONE);
    return claim.count(claim.dependsOnNode() ? devices(node) : 0);
  }

  /** If no driver on the node has "gpu" in its name, the class may mean any of the node's devices. */
  private long devices(String node) {
    long local = node.isEmpty() ? requireNonNullElse(nodesByGpus.ceilingKey(0L), 0L) : gpusByNode.getOrDefault(node, 0L);
    long gpus = local + gpusByNode.getOrDefault(NO_NODE, 0L);
    return gpus > 0 || node.isEmpty() ? gpus : otherDevicesByNode.getOrDefault(node, 0L) + otherDevicesByNode.getOrDefault(NO_NODE, 0L);
  }

  boolean dependsOnNode(GpuRequest request) {
    return request.memoryMiB() > 0
        || (!request.claims().isEmpty() && request.claims().stream().map(claims::get).anyMatch(it -> it != null && it.dependsOnNode()));
  }

  /** Records a node, or its deletion, and returns whether a count may have changed. */
  boolean setNode(String name, @Nullable Node node) {
    Long memory = memory(node == null ? "" : QueuePod.value(node.getMetadata().getLabels(), MEMORY_LABEL));
    Long old = memory == null ? memoryByNode.remove(name) : memoryByNode.put(name, memory);
    recount(nodesByMemory, old, memory);
    return !Objects.equals(old, memory);
  }

  /** Follows KAI: a label from 2^20 on is in bytes, and the MiB are rounded down to hundreds. */
  private static @Nullable Long memory(String label) {
    long given = GpuRequest.COUNT.matcher(label).matches() ? Long.parseLong(label) : 0;
    long rounded = (given < MIB ? given : given / MIB) / 100 * 100;
    return rounded == 0 ? null : rounded;
  }

  private static void recount(Map<Long, Integer> nodesByValue, @Nullable Long before, @Nullable Long after) {
    if (before != null && nodesByValue.merge(before, -1, Integer::sum) == 0) {
      nodesByValue.remove(before);
    }
    if (after != null) {
      nodesByValue.merge(after, 1, Integer::sum);
    }
  }

  /** Records a claim, or its deletion, and returns whether a count may have changed. */
  boolean setClaim(String key, @Nullable ResourceClaim object) {
    GpuClaim claim = object == null ? GpuClaim.NONE : GpuClaim.of(object);
    GpuClaim old = claim.equals(GpuClaim.NONE) ? claims.remove(key) : claims.put(key, claim);
    return !claim.equals(requireNonNullElse(old, GpuClaim.NONE));
  }

  /** Records a slice, or its deletion, and returns whether a count may have changed. */
  boolean setSlice(String name, @Nullable ResourceSlice object) {
    Slice slice = object == null || object.getSpec() == null ? null : read(object.getSpec());
    Slice old = slice == null ? slices.remove(name) : slices.put(name, slice);
    count(old, -1);
    count(slice, 1);
    return !Objects.equals(old, slice);
  }

  private static Slice read(ResourceSliceSpec spec) {
    Map<String, Long> devices = new HashMap<>(2);
    for (Device device : requireNonNullElse(spec.getDevices(), List.<Device>of())) {
      devices.merge(requireNonNullElse(spec.getNodeName(), requireNonNullElse(device.getNodeName(), NO_NODE)), 1L, Long::sum);
    }
    return new Slice(GpuClaim.isGpu(spec.getDriver()), devices);
  }

  private void count(@Nullable Slice slice, int sign) {
    if (slice == null) {
      return;
    }
    Map<String, Long> byNode = slice.gpus ? gpusByNode : otherDevicesByNode;
    slice.devicesByNode.forEach((node, devices) -> {
      Long before = byNode.get(node);
      byNode.merge(node, sign * devices, Long::sum);
      byNode.remove(node, 0L);
      if (slice.gpus && !node.equals(NO_NODE)) {
        recount(nodesByGpus, before, byNode.get(node));
      }
    });
  }
}
