package io.berth.dynamicresources;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.gpus.GpuNames;
import io.berth.framework.podgroup.internal.GroupWarnings;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes whose GPUs are offered by a vendor's device plugin and by its DRA driver. Neither knows what the other has handed out, so
 * without {@link OneGpuOffer} one GPU can go to two pods. Each such node gets a warning. Owned by the scheduler's thread.
 */
final class DoublyOfferedGpus implements ResourceEventHandler<ResourceSlice> {
  private final Informer<Node> nodes;
  private final GroupWarnings warnings;
  /** The driver of each slice of GPUs, by node and by the slice's name. */
  private final Map<String, Map<String, String>> drivers = new HashMap<>();
  /** The drivers whose GPUs a device plugin offers too, by node. */
  private final Map<String, Set<String>> doubled = new HashMap<>();

  private DoublyOfferedGpus(Handle handle) {
    nodes = handle.informer(ResourceKind.NODES);
    warnings = new GroupWarnings(handle);
  }

  static DoublyOfferedGpus watch(Handle handle) {
    var offers = new DoublyOfferedGpus(handle);
    handle.informer(ResourceKind.RESOURCE_SLICES).addHandler(offers);
    offers.nodes.addHandler(ResourceEventHandler.onChange(node -> offers.check(node.getMetadata().getName())));
    return offers;
  }

  boolean exist() {
    return !doubled.isEmpty();
  }

  /** Returns whether a device plugin on the slice's node offers GPUs of the same vendor. The slice need not exist any more. */
  boolean hasDevicePluginBeside(ResourceSlice slice) {
    ResourceSliceSpec spec = slice.getSpec();
    Node node =
        spec == null || spec.getNodeName() == null || !GpuNames.USUAL.isDriver(spec.getDriver()) ? null : nodes.get(spec.getNodeName());
    return node != null && pluginResourceOf(node, spec.getDriver()).isPresent();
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
    if (spec != null && spec.getNodeName() != null && GpuNames.USUAL.isDriver(spec.getDriver()) && !spec.getDevices().isEmpty()) {
      drivers.computeIfAbsent(spec.getNodeName(), unused -> new TreeMap<>()).put(slice.getMetadata().getName(), spec.getDriver());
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
      check(slice.getSpec().getNodeName());
    }
  }

  private void check(String name) {
    doubled.remove(name);
    Map<String, String> own = drivers.get(name);
    Node node = own == null ? null : nodes.get(name);
    if (own == null || node == null) {
      return;
    }
    own.values().stream().distinct().forEach(driver -> pluginResourceOf(node, driver).ifPresent(resource -> found(node, resource, driver)));
  }

  private void found(Node node, ResourceName resource, String driver) {
    String name = node.getMetadata().getName();
    doubled.computeIfAbsent(name, unused -> new TreeSet<>()).add(driver);
    warnings.warnOnce(ObjectRef.of(ResourceKind.NODES, node), "GpusOfferedTwice",
        "node " + name + " offers GPUs both as " + resource + " and through the DRA driver " + driver
            + ", so a profile without queues or packing may give one GPU to two pods; run only the device plugin or only the driver there");
  }
}
