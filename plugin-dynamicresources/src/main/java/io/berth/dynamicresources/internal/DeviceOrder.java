package io.berth.dynamicresources.internal;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.slices.NodePools;
import io.berth.framework.model.NodeInfo;
import java.util.List;

/** The order in which the allocator tries a node's devices for one pod, in place of upstream's. */
@FunctionalInterface
public interface DeviceOrder {
  /** Returns the same pools and devices, the best for these claims first. */
  NodePools sort(NodeInfo node, NodePools pools, AllocatedState allocated, List<ClaimToAllocate> claims);
}
