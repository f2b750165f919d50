package io.berth.dynamicresources;

import io.berth.dynamicresources.ExtendedResources.OnNode;
import io.berth.dynamicresources.allocator.Allocated;
import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.AllocationOutcome;
import io.berth.dynamicresources.allocator.Allocator;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.dynamicresources.internal.DeviceSearch;
import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.framework.CycleState;
import io.berth.framework.Status;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.UndecidedNodes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node can have a pod with claims.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/dynamicresources.go (Filter), v1.38.0-rc.0.
 */
final class ClaimFilter {
  static final String OPTIONAL_NODE_OPERATIONS = "DRAOptionalNodeOperations";
  private static final Status NOT_AVAILABLE = unresolvable("resourceclaim not available on the node");
  static final Status PREEMPTED = unresolvable("resourceclaim of preempted pods is being deallocated");
  private static final String CANNOT_ALLOCATE = "cannot allocate all claims";
  private static final Status NOT_ENOUGH = unresolvable(CANNOT_ALLOCATE);
  /** Preemption may help. */
  private static final Status NOT_ENOUGH_NOW = Status.unschedulable(CANNOT_ALLOCATE).withPlugin(PluginName.DYNAMIC_RESOURCES);

  private final Allocator allocator;
  private final ExtendedResources extendedResources;
  private final DevicePreemption preemption;
  private final UndecidedNodes undecided;

  ClaimFilter(Allocator allocator, ExtendedResources extendedResources, DevicePreemption preemption, UndecidedNodes undecided) {
    this.undecided = undecided;
    this.allocator = allocator;
    this.extendedResources = extendedResources;
    this.preemption = preemption;
  }

  static Status unresolvable(String reason) {
    return Status.unresolvable(reason).withPlugin(PluginName.DYNAMIC_RESOURCES);
  }

  /** The verdict; what was found is left in the state. */
  Status filter(CycleState cycle, ClaimsState state, PodInfo pod, NodeInfo node) {
    OnNode.Devices special = null;
    if (state.specialIndex() >= 0) {
      OnNode onNode = extendedResources.onNode(state.claim(state.specialIndex()), state.userClaims() > 0, pod, node);
      if (onNode instanceof OnNode.Reject reject) {
        return reject.status().withPlugin(PluginName.DYNAMIC_RESOURCES);
      }
      special = onNode instanceof OnNode.Devices devices ? devices : null;
      if (special == null && state.userClaims() == 0) {
        return Status.SUCCESS;
      }
    }
    DeviceSearch.Result allocated = null;
    BitSet unavailable = unavailable(cycle, state, node);
    if (state.search() != null) {
      Status avoided = undecided.recorded(node.name());
      if (avoided != null) {
        return avoided;
      }
      List<ClaimToAllocate> wanting = wanting(state, special);
      Allocated together = JointDevices.keptFor(cycle, wanting);
      DeviceSearch.Result result = together == null
          ? preemption.allocate(cycle, state.demand(), pod, node, wanting)
          : state.search().again(node, preemption.allocated(cycle, state.demand()), together);
      if (result.timedOut() && unavailable == null) {
        return timedOut(state, node);
      }
      if (!result.timedOut() && !(result.outcome() instanceof Allocated)) {
        Status failure = failure(result, unavailable == null && preemption.mightHelp(state.demand(), pod, node, wanting));
        String job = failure.isRejected() && unavailable == null ? jobInTheWay(cycle, state, node, wanting) : null;
        return job == null ? failure
            : Status.of(failure.code(), "node(s) had their devices held for " + job).withPlugin(PluginName.DYNAMIC_RESOURCES);
      }
      allocated = result;
    }
    if (unavailable != null) {
      state.unavailable(unavailable);
      return areAllPreempted(cycle, state, unavailable) ? PREEMPTED : NOT_AVAILABLE;
    }
    if (allocated != null) {
      state.found(node.name(), new NodeAllocation(allocated, special));
    }
    return Status.SUCCESS;
  }

  private @Nullable String jobInTheWay(CycleState cycle, ClaimsState state, NodeInfo node, List<ClaimToAllocate> claims) {
    DeviceSearch search = state.search();
    return state.kept().jobInTheWay(node.name(), others -> search != null && search.on(node, others, claims).outcome() instanceof Allocated,
        preemption.allocated(cycle, state.demand()));
  }

  /** Returns why {@link #filter} rejects the node. */
  List<String> explain(CycleState cycle, ClaimsState state, PodInfo pod, NodeInfo node) {
    List<String> causes = new ArrayList<>();
    Stream.ofNullable(unavailable(cycle, state, node)).flatMapToInt(BitSet::stream)
        .forEach(i -> causes.add("claim " + state.claim(i).key() + " is already allocated, and its devices cannot be used on this node"));
    DeviceSearch search = state.search();
    if (search != null) {
      causes.addAll(search.explain(node, preemption.allocated(cycle, state.demand()), wantingOn(state, pod, node)));
    }
    return causes;
  }

  /** Returns whether the pod's unallocated claims get devices on the node beside these allocations. */
  boolean findsDevices(ClaimsState state, PodInfo pod, NodeInfo node, AllocatedState allocated) {
    DeviceSearch search = state.search();
    return search != null && search.on(node, allocated, wantingOn(state, pod, node)).outcome() instanceof Allocated;
  }

  private List<ClaimToAllocate> wantingOn(ClaimsState state, PodInfo pod, NodeInfo node) {
    int index = state.specialIndex();
    OnNode special = index < 0 ? null : extendedResources.onNode(state.claim(index), state.userClaims() > 0, pod, node);
    return wanting(state, special instanceof OnNode.Devices devices ? devices : null);
  }

  /** The claims that have no allocation; the special one as it is on the node. */
  private List<ClaimToAllocate> wanting(ClaimsState state, OnNode.@Nullable Devices special) {
    if (special == null) {
      return state.wanting();
    }
    List<ClaimToAllocate> wanting = new ArrayList<>(state.wanting());
    wanting.add(special.claim().toAllocate(allocator));
    return wanting;
  }

  private @Nullable BitSet unavailable(CycleState cycle, ClaimsState state, NodeInfo node) {
    BitSet unavailable = null;
    for (int i = 0; i < state.size(); i++) {
      ClaimAllocation allocation = state.claim(i).allocation();
      if (allocation != null && (state.isBlocked(i) || !isUsable(allocation, node) || preemption.isPreempted(cycle, state.claim(i)))) {
        unavailable = unavailable == null ? new BitSet(state.size()) : unavailable;
        unavailable.set(i);
      }
    }
    return unavailable;
  }

  private boolean areAllPreempted(CycleState cycle, ClaimsState state, BitSet claims) {
    for (int i = claims.nextSetBit(0); i >= 0; i = claims.nextSetBit(i + 1)) {
      if (!preemption.isPreempted(cycle, state.claim(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isUsable(ClaimAllocation allocation, NodeInfo node) {
    return allocation.isAvailableOn(node)
        && (!allocation.skipsNodeOperations() || node.declaredFeatures().contains(OPTIONAL_NODE_OPERATIONS));
  }

  /**
   * If no other node fits, the attempt is an error, which is retried and does not wait for an event. A join that times out leaves the node
   * in the search for victims, since the members may get their devices there one by one.
   */
  private Status timedOut(ClaimsState state, NodeInfo node) {
    Status status =
        UndecidedNodes.status("node " + node.name() + ": timed out trying to allocate devices").withPlugin(PluginName.DYNAMIC_RESOURCES);
    if (state.joined().isEmpty()) {
      undecided.record(node.name(), status);
    }
    return status;
  }

  private static Status failure(DeviceSearch.Result result, boolean resolvable) {
    if (!(result.outcome() instanceof AllocationOutcome.Failed failed)) {
      return resolvable ? NOT_ENOUGH_NOW : NOT_ENOUGH;
    }
    if (!failed.thisNodeOnly()) {
      return error(failed.message());
    }
    return resolvable ? Status.unschedulable(failed.message()).withPlugin(PluginName.DYNAMIC_RESOURCES) : unresolvable(failed.message());
  }

  /** Returns whether the status says that the search has found too few devices. */
  static boolean lacksDevices(Status status) {
    return status.reasons().contains(CANNOT_ALLOCATE);
  }

  private static Status error(String message) {
    return Status.error(message).withPlugin(PluginName.DYNAMIC_RESOURCES);
  }
}
