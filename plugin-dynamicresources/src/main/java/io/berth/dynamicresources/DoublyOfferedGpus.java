package io.berth.dynamicresources;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.gpus.GpuNames;
import io.berth.framework.podgroup.internal.GroupWarnings;
import io.berth.framework.resource.Resources;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Warns of a node whose GPUs are offered by a vendor's device plugin and by its DRA driver. Neither knows what the other has handed out, so
 * one GPU can go to two pods. Owned by the scheduler's thread.
 */
final class DoublyOfferedGpus implements ResourceEventHandler<ResourceSlice> {
  private final Informer<Node> nodes;
  private final GroupWarnings warnings;
  /** The driver of each slice of GPUs, by node and by the slice's name. */
  private final Map<String, Map<String, String>> drivers = new HashMap<>();

  private DoublyOfferedGpus(Handle handle) {
    nodes = handle.informer(ResourceKind.NODES);
    warnings = new GroupWarnings(handle);
  }

  static void watch(Handle handle) {
    var offers = new DoublyOfferedGpus(handle);
    handle.informer(ResourceKind.RESOURCE_SLICES).addHandler(offers);
    offers.nodes.addHandler(ResourceEventHandler.onChange(node -> offers.check(node.getMetadata().getName())));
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
    }
  }

  private void check(String name) {
    Map<String, String> own = drivers.get(name);
    Node node = own == null ? null : nodes.get(name);
    if (own == null || node == null || node.getStatus() == null) {
      return;
    }
    Resources.of(node.getStatus().getAllocatable()).forEach((resource, amount) -> own.values().stream()
        .filter(driver -> amount > 0 && GpuNames.USUAL.areOfOneVendor(resource, driver)).findFirst()
        .ifPresent(driver -> warnings.warnOnce(ObjectRef.of(ResourceKind.NODES, node), "GpusOfferedTwice",
            "node " + name + " offers GPUs both as " + resource + " and through the DRA driver " + driver
                + ", so one GPU may go to two pods; run only the device plugin or only the driver there")));
  }
}
