package io.berth.dynamicresources;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.internal.PluginName;
import io.berth.dynamicresources.internal.WideHold;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimListener;
import io.berth.framework.Handle;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PostFilterResult;
import io.berth.framework.model.PodInfo;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells a single pod that it could have a device which several nodes reach, but does not preempt for one. For the scheduler's thread. */
final class WideDeviceAdvice implements ClaimListener {
  private static final PostFilterResult ADVICE = PostFilterResult.unschedulable(
      "pods of lower priority have its devices, but only a gang preempts for devices that several nodes reach.");
  private static final int MOST_SEARCHES = 10;

  private final Handle handle;
  private final DeviceManager manager;
  private final ClaimFilter filter;
  /** The UIDs of the allocated claims that are not known to be one node's alone. Slices may be listed after claims. */
  private final Set<String> candidates = new LinkedHashSet<>();

  WideDeviceAdvice(Handle handle, DeviceManager manager, ClaimFilter filter) {
    this.handle = handle;
    this.manager = manager;
    this.filter = filter;
    manager.preemption().lifecycle().ifPresent(gateIsOn -> manager.claims().addListener(this));
  }

  @Override
  public void changed(@Nullable ClaimInfo before, @Nullable ClaimInfo after) {
    if (after != null && after.isAllocated()) {
      candidates.add(after.uid());
    } else if (before != null) {
      candidates.remove(before.uid());
    }
  }

  /** Returns the advice as an answer of PostFilter, if it applies. */
  Optional<PostFilterResult> of(ClaimsState state, PodInfo pod, NodeToStatus statuses) {
    if (candidates.isEmpty() || state.search() == null || pod.neverPreempts() || handle.nominator().nominatedNode(pod.uid()) != null) {
      return Optional.empty();
    }
    candidates.removeIf(uid -> !isWide(manager.claims().booked(uid)));
    List<ClaimAllocation> lower = candidates.stream().filter(uid -> isOfLowerPriorities(manager.claims().byUid(uid), pod))
        .flatMap(uid -> Stream.ofNullable(state.demand().booked().get(uid))).toList();
    AllocatedState freed = without(lower, state.demand().allocated());
    boolean wouldHelp = !lower.isEmpty() && handle.snapshot().nodes().stream()
        .filter(node -> PluginName.DYNAMIC_RESOURCES.equals(statuses.get(node.name()).plugin())).limit(MOST_SEARCHES)
        .anyMatch(
            node -> filter.findsDevices(state, pod, node, freed) && !filter.findsDevices(state, pod, node, state.demand().allocated()));
    return wouldHelp ? Optional.of(ADVICE) : Optional.empty();
  }

  private boolean isWide(@Nullable ClaimAllocation allocation) {
    return allocation != null && WideHold.isWide(allocation.taken(), manager.pools());
  }

  private boolean isOfLowerPriorities(@Nullable ClaimInfo claim, PodInfo pod) {
    return claim != null && !claim.reservedFor().isEmpty() && claim.reservedFor().stream().allMatch(consumer -> {
      PodInfo user = manager.release().known(claim, consumer);
      return user != null && user.priority() < pod.priority();
    });
  }

  private static AllocatedState without(List<ClaimAllocation> allocations, AllocatedState state) {
    AllocatedState rest = state;
    for (ClaimAllocation allocation : allocations) {
      rest = rest.without(allocation.taken());
    }
    return rest;
  }
}
