package io.berth.dynamicresources;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.services.internal.room.JobRoom;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sum of the devices in jobs' holds. Consecutive pods face nearly the same holds, so only the difference is applied.
 *
 * <p>For example, 300 services roll out. For the next replacement, the hold of its own service is taken out of the sum, and that of the
 * previous pod's service is put back.
 */
final class HeldDeviceSum {
  private List<JobRoom> counted = List.of();
  private @Nullable AllocatedState sum;

  /** Returns the allocated devices together with those of the holds. */
  AllocatedState addTo(AllocatedState allocated, List<JobRoom> holds) {
    AllocatedState held = sum == null ? allocated.cleared() : sum;
    for (AllocationResult ended : devicesOnlyIn(counted, holds)) {
      held = held.without(ended);
    }
    for (AllocationResult added : devicesOnlyIn(holds, counted)) {
      held = held.with(added);
    }
    counted = holds;
    sum = held;
    return allocated.withAllHeld(held);
  }

  private static List<AllocationResult> devicesOnlyIn(List<JobRoom> holds, List<JobRoom> others) {
    Set<JobRoom> excluded = Collections.newSetFromMap(new IdentityHashMap<>(others.size()));
    excluded.addAll(others);
    return holds.stream().filter(hold -> !excluded.contains(hold)).flatMap(hold -> hold.devices().values().stream()).flatMap(List::stream)
        .toList();
  }
}
