package io.berth.dynamicresources.internal.allocator;

import io.berth.dynamicresources.allocator.Allocated;
import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.AllocationOutcome;
import io.berth.dynamicresources.allocator.Allocator;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.allocator.DeviceClassLister;
import io.berth.dynamicresources.cel.CelCompiler;
import io.berth.dynamicresources.internal.slices.NodePools;
import io.berth.dynamicresources.internal.slices.PoolLedger;
import io.berth.dynamicresources.internal.slices.PoolModel;
import io.berth.dynamicresources.slices.Features;
import io.berth.framework.Cancellation;
import io.berth.framework.internal.Bridge;
import io.berth.framework.model.NodeInfo;
import io.berth.services.internal.ports.QueueRules;
import java.util.List;
import java.util.function.Supplier;

/** The package-private methods of the allocator that Berth's other packages need. */
public interface AllocatorAccess {
  Bridge<AllocatorAccess> BRIDGE = new Bridge<>();

  static AllocatorAccess get() {
    return BRIDGE.get(Allocator.class);
  }

  Allocator allocator(Features features, DeviceClassLister classes, CelCompiler cel, Supplier<String> shareIds,
      Supplier<QueueRules> queueRules);

  AllocationOutcome allocate(Allocator allocator, NodePools pools, AllocatedState state, NodeInfo node, List<ClaimToAllocate> claims,
      Cancellation until);

  ParsedClasses classes(Allocator allocator);

  Allocated allocated(Solution solution, long steps);

  Solution solution(Allocated found);

  List<Request> requests(ClaimToAllocate claim);

  PoolLedger ledger(AllocatedState state, PoolModel model);
}
