package io.berth.dynamicresources;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.objects.internal.gpus.GpuPool;
import io.berth.services.internal.base.GroupWarnings;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes whose GPUs are offered by a vendor's device plugin and by its DRA driver. Neither knows what the other has handed out, so
 * without {@link OneGpuOffer} one GPU can go to two pods. Each such node gets a warning. It stays listed when one of the offers ends,
 * since its pods keep their GPUs. A driver that has been removed is known by the claims that still have its GPUs. Owned by the scheduler's
 * thread.
 */
final class DoublyOfferedGpus implements ResourceEventHandler<ResourceSlice> {
  private final Informer<Node> nodes;
  private final GroupWarnings warnings;
  /** The driver of each slice of GPUs, by node and by the slice's name. */
  private final Map<String, Map<String, String>> drivers = new HashMap<>();
  /** The drivers of the GPUs of each allocated claim, by node and by the claim's UID. */
  private final Map<String, Map<String, List<String>>> allocated = new HashMap<>();
  /** The drivers whose GPUs a device plugin offers too, by node. */
  private final Map<String, Set<String>> doubled = new HashMap<>();

  private DoublyOfferedGpus(Handle handle) {
    nodes = handle.informer(ResourceKind.NODES);
    warnings = new GroupWarnings(handle);
  }

  static DoublyOfferedGpus watch(Handle handle) {
    var offers = new DoublyOfferedGpus(handle);
    handle.informer(ResourceKind.RESOURCE_SLICES).addHandler(offers);
    handle.informer(ResourceKind.RESOURCE_CLAIMS).addHandler(offers.new Claims());
    offers.nodes.addHandler(ResourceEventHandler.onChange(node -> offers.check(node.getMetadata().getName())));
    return offers;
  }

  boolean exist() {
    return !doubled.isEmpty();
  }

  private static Optional<ResourceName> pluginResourceOf(Node node, String driver) {
    Resources offered = node.getStatus() == null ? Resources.EMPTY : Resources.of(node.getStatus().getAllocatable());
    return offered.names().stream().filter(name -> offered.get(name) > 0 && GpuNames.USUAL.areOfOneVendor(name, driver)).findFirst();
  }

  /** Returns the node's drivers whose GPUs a device plugin offers too, sorted. */
  Set<String> driversOn(String node) {
    return doubled.getOrDefault(node, Set.of());
  }

  @Override
  public void onAdd(ResourceSlice slice) {
    ResourceSliceSpec spec = slice.getSpec();
    if (spec != null && spec.getNodeName() != null && GpuNames.USUAL.isDriver(spec.getDriver())
        && spec.getDevices().stream().anyMatch(GpuPool::isGpu)) {
      drivers.computeIfAbsent(spec.getNodeName(), _ -> new TreeMap<>()).put(slice.getMetadata().getName(), spec.getDriver());
      check(spec.getNodeName());
    }
  }

  @Override
  public void onUpdate(ResourceSlice before, ResourceSlice after) {
    onDelete(before, false);
    onAdd(after);
  }

  @Override
  public void onDelete(ResourceSlice slice, boolean finalStateUnknown) {
    if (slice.getSpec() != null && slice.getSpec().getNodeName() != null) {
      drivers.computeIfPresent(slice.getSpec().getNodeName(), (node, own) -> {
        own.remove(slice.getMetadata().getName());
        return own.isEmpty() ? null : own;
      });
    }
  }

  private void check(String name) {
    Node node = nodes.get(name);
    if (node == null) {
      doubled.remove(name);
      return;
    }
    for (String driver : drivers.getOrDefault(name, Map.of()).values()) {
      if (hasHadPlugin(node, driver)) {
        doubled.computeIfAbsent(name, _ -> new TreeSet<>()).add(driver);
        pluginResourceOf(node, driver).ifPresent(resource -> warn(node, resource, driver));
      }
    }
    allocated.getOrDefault(name, Map.of()).values().forEach(ofClaim -> checkDriversInUse(node, ofClaim));
  }

  private void checkDriversInUse(Node node, List<String> inUse) {
    inUse.stream().filter(driver -> hasHadPlugin(node, driver))
        .forEach(driver -> doubled.computeIfAbsent(node.getMetadata().getName(), _ -> new TreeSet<>()).add(driver));
  }

  /** The kubelet keeps the resource of a device plugin that has stopped, with the amount 0. A new scheduler knows the node by that. */
  private static boolean hasHadPlugin(Node node, String driver) {
    return node.getStatus() != null
        && node.getStatus().getAllocatable().keySet().stream().anyMatch(key -> GpuNames.USUAL.areOfOneVendor(ResourceName.of(key), driver));
  }

  private void warn(Node node, ResourceName resource, String driver) {
    String name = node.getMetadata().getName();
    warnings.warnOnce(ObjectRef.of(ResourceKind.NODES, node), "GpusOfferedTwice",
        "node " + name + " offers GPUs both as " + resource + " and through the DRA driver " + driver
            + ", so a profile without queues or packing may give one GPU to two pods; "
            + "drain the node, and run only the device plugin or only the driver there");
  }

  /** Follows the allocations that tie a claim to one node. */
  private final class Claims implements ResourceEventHandler<ResourceClaim> {
    @Override
    public void onAdd(ResourceClaim claim) {
      String name = nodeOf(claim);
      List<String> inUse = name == null ? List.of() : gpuDriversOf(claim.getStatus().getAllocation());
      if (name != null && !inUse.isEmpty()) {
        allocated.computeIfAbsent(name, _ -> new HashMap<>()).put(claim.getMetadata().getUid(), inUse);
        Optional.ofNullable(nodes.get(name)).ifPresent(node -> checkDriversInUse(node, inUse));
      }
    }

    @Override
    public void onUpdate(ResourceClaim before, ResourceClaim after) {
      onDelete(before, false);
      onAdd(after);
    }

    @Override
    public void onDelete(ResourceClaim claim, boolean finalStateUnknown) {
      String name = nodeOf(claim);
      if (name != null) {
        allocated.computeIfPresent(name, (node, own) -> {
          own.remove(claim.getMetadata().getUid());
          return own.isEmpty() ? null : own;
        });
      }
    }
  }

  private static List<String> gpuDriversOf(AllocationResult allocation) {
    return Stream.ofNullable(allocation.getDevices()).flatMap(devices -> devices.getResults().stream())
        .map(DeviceRequestAllocationResult::getDriver).filter(GpuNames.USUAL::isDriver).distinct().toList();
  }

  /** Returns the node that the claim's allocation names, as it does for the devices of one node. */
  private static @Nullable String nodeOf(ResourceClaim claim) {
    AllocationResult allocation = claim.getStatus() == null ? null : claim.getStatus().getAllocation();
    if (allocation == null || allocation.getNodeSelector() == null) {
      return null;
    }
    return allocation.getNodeSelector().getNodeSelectorTerms().stream().flatMap(term -> term.getMatchFields().stream())
        .filter(field -> "In".equals(field.getOperator())).flatMap(field -> field.getValues().stream()).findFirst().orElse(null);
  }
}
