package io.berth.dynamicresources.allocator;

import io.berth.dynamicresources.cel.CelCompiler;
import io.berth.dynamicresources.internal.allocator.AllocatorAccess;
import io.berth.dynamicresources.internal.allocator.ParsedClasses;
import io.berth.dynamicresources.internal.allocator.Request;
import io.berth.dynamicresources.internal.allocator.Solution;
import io.berth.dynamicresources.internal.slices.NodePools;
import io.berth.dynamicresources.internal.slices.PoolLedger;
import io.berth.dynamicresources.internal.slices.PoolModel;
import io.berth.dynamicresources.slices.Features;
import io.berth.framework.Cancellation;
import io.berth.framework.model.NodeInfo;
import io.berth.services.internal.ports.QueueRules;
import java.util.List;
import java.util.function.Supplier;

/** The way into this package for the internal ones. */
final class AllocatorInternals implements AllocatorAccess {
  @Override
  public Allocator allocator(Features features, DeviceClassLister classes, CelCompiler cel, Supplier<String> shareIds,
      Supplier<QueueRules> queueRules) {
    return new Allocator(features, classes, cel, shareIds, queueRules);
  }

  @Override
  public AllocationOutcome allocate(Allocator allocator, NodePools pools, AllocatedState state, NodeInfo node,
      List<ClaimToAllocate> claims, Cancellation until) {
    return allocator.allocate(pools, state, node, claims, until);
  }

  @Override
  public ParsedClasses classes(Allocator allocator) {
    return allocator.classes();
  }

  @Override
  public Allocated allocated(Solution solution, long steps) {
    return new Allocated(solution, steps);
  }

  @Override
  public Solution solution(Allocated found) {
    return found.solution();
  }

  @Override
  public List<Request> requests(ClaimToAllocate claim) {
    return claim.requests();
  }

  @Override
  public PoolLedger ledger(AllocatedState state, PoolModel model) {
    return state.ledger(model);
  }
}
