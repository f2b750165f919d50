package io.berth.dynamicresources;

import io.berth.dynamicresources.allocator.Allocated;
import io.berth.dynamicresources.internal.DeviceSearch;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What Filter found on a node.
 *
 * @param found the devices, for each claim that has no allocation, in order
 * @param special what the claim for extended resources is on this node, or {@code null} if there is none
 */
record NodeAllocation(DeviceSearch.Result found, ExtendedResources.OnNode.@Nullable Devices special) {

  Allocated allocated() {
    return (Allocated) found.outcome();
  }

  /** One result for each claim that has no allocation, in order; the same objects at every call. */
  List<AllocationResult> results() {
    return allocated().results();
  }
}
