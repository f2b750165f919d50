package io.berth.queues.internal.accounting;

import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The size of the pod that a pending pod replaces.
 *
 * @param devices the allocation of each of its claims, in their order
 * @param isAwaited whether it still runs or its place is held, so that the replacement waits for that size
 * @param hasSiblings whether places are held for further pods of the workload, which a larger replacement would take
 */
public record Predecessor(List<AllocationResult> devices, boolean isAwaited, boolean hasSiblings) {

  /** Returns the alternatives, such as {@code gpu/eight}, of the claim at an index. */
  Set<String> alternativesAt(int index) {
    return alternativesAt(index, devices);
  }

  static Set<String> alternativesAt(int index, List<AllocationResult> devices) {
    return devices.stream().skip(index).limit(1).flatMap(allocation -> Stream.ofNullable(allocation.getDevices()))
        .flatMap(all -> all.getResults().stream()).map(DeviceRequestAllocationResult::getRequest)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns whether two pods get their claims from the same templates. */
  public static boolean haveSameClaims(PodInfo one, PodInfo other) {
    return NodeNeeds.hasClaims(one) && one.pod().getSpec().getResourceClaims().equals(other.pod().getSpec().getResourceClaims());
  }
}
