package io.berth.examples.alone;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.AllocationOutcome;
import io.berth.dynamicresources.allocator.Allocator;
import io.berth.dynamicresources.slices.DevicePools;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.List;

/** Device allocation with {@code berth-plugin-dynamicresources} alone. */
final class Devices {
  private Devices() {}

  /** Finds devices for a claim on a node whose devices are all free. */
  static AllocationOutcome allocate(List<DeviceClass> classes, List<ResourceSlice> slices, Node node, ResourceClaim claim) {
    return Allocator.of(classes).allocate(DevicePools.of(slices), AllocatedState.empty(), node, claim);
  }
}
