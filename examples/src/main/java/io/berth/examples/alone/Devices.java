package io.berth.examples.alone;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.AllocationOutcome;
import io.berth.dynamicresources.allocator.Allocator;
import io.berth.dynamicresources.cel.CelCompiler;
import io.berth.dynamicresources.cel.CelFeatures;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.dynamicresources.slices.Features;
import io.berth.framework.Cancellation;
import io.berth.framework.model.NodeInfo;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Device allocation with {@code berth-plugin-dynamicresources} alone. */
final class Devices {
  private final Allocator allocator;
  private final DevicePools pools;

  /** Keep both: the allocator has the compiled selectors, and the pools remember which devices match them. */
  Devices(List<ResourceSlice> slices, Map<String, DeviceClass> classes) {
    allocator = new Allocator(Features.ALL, classes::get, new CelCompiler(CelFeatures.STORED), () -> UUID.randomUUID().toString());
    pools = DevicePools.of(Features.ALL, slices);
  }

  /** Finds devices for a claim on a node whose devices are all free. */
  AllocationOutcome allocate(ResourceClaim claim, Node node) {
    return allocator.allocate(pools, AllocatedState.empty(), NodeInfo.of(node), List.of(allocator.parse(claim)), Cancellation.NEVER);
  }
}
