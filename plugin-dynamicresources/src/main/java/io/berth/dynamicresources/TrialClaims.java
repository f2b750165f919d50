package io.berth.dynamicresources;

import static java.util.Objects.requireNonNullElse;

import io.berth.dynamicresources.allocator.AllocatedState;
import io.berth.dynamicresources.allocator.ClaimToAllocate;
import io.berth.dynamicresources.internal.GangMembers;
import io.berth.dynamicresources.internal.PersistentMap;
import io.berth.dynamicresources.internal.allocator.ClaimDevices;
import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.slices.DeviceId;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroups;
import io.berth.services.internal.room.HeldRoom;
import io.berth.services.internal.room.TrialView.Assumption;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Claims and allocated devices as a trial has changed them; outside of a trial, as they are. A claim whose consumers are all removed is
 * deallocated, which stands for the new claim that a pod's replacement gets. Owned by the scheduler's thread.
 */
final class TrialClaims {
  private final DeviceManager manager;
  private final ExtendedResources extendedResources;
  private final HeldRoom held;
  private final PodGroups groups;
  private final AllocatedState none;
  private final Set<String> removedPods = new HashSet<>();
  private final Map<String, ClaimInfo> changedClaims = new HashMap<>();
  private final Map<String, List<ClaimInfo>> claimsOfPlacedPods = new HashMap<>();
  private final Map<String, Integer> placedConsumers = new HashMap<>();
  /** The placed pods that have claims. */
  private final Map<String, List<PodInfo>> placedByNode = new HashMap<>();
  /** The devices that the trial itself has allocated, by the UID of their claim. */
  private final Map<String, ClaimDevices> found = new HashMap<>();
  private @Nullable AllocatedState allocated;
  private @Nullable PersistentMap<String, ClaimAllocation> booked;
  private boolean hasHiddenChanges;

  TrialClaims(DeviceManager manager, ExtendedResources extendedResources, Handle handle, HeldRoom held) {
    this.held = held;
    groups = handle.podGroups();
    none = AllocatedState.empty(handle.featureGates().enabled(FeatureGates.DRA_CONSUMABLE_CAPACITY));
    this.manager = manager;
    this.extendedResources = extendedResources;
  }

  AllocatedState allocated() {
    return requireNonNullElse(allocated, held.view().assumes(Assumption.EMPTY_CLUSTER) ? none : manager.allocated());
  }

  PersistentMap<String, ClaimAllocation> booked() {
    return requireNonNullElse(booked, held.view().assumes(Assumption.EMPTY_CLUSTER) ? PersistentMap.empty() : manager.claims().booked());
  }

  /**
   * Returns whether each node without a new pod has the same free devices as in the cluster. A node with a new pod has a new {@link
   * NodeInfo} until the rollback, so the trial can then share cached Filter results with the cluster.
   */
  boolean differsOnlyOnChangedNodes() {
    return !hasHiddenChanges && !held.view().assumes(Assumption.EMPTY_CLUSTER);
  }

  boolean hasPlaced(PodInfo pod) {
    return claimsOfPlacedPods.containsKey(pod.uid());
  }

  List<ClaimInfo> current(List<ClaimInfo> claims) {
    return changedClaims.isEmpty() ? claims : claims.stream().map(claim -> changedClaims.getOrDefault(claim.uid(), claim)).toList();
  }

  /** Returns the pod's claim for extended resources; a removed pod gets a new one, as does any pod in an empty cluster. */
  @Nullable ClaimInfo specialClaim(PodInfo pod) {
    boolean isNew = removedPods.contains(pod.uid()) || held.view().assumes(Assumption.EMPTY_CLUSTER);
    return isNew ? newSpecialClaim(pod) : extendedResources.specialClaim(pod);
  }

  /** Returns the claim that the pod gets for its extended resources if the cluster has none for it. */
  @Nullable ClaimInfo newSpecialClaim(PodInfo pod) {
    return extendedResources.newSpecialClaim(pod);
  }

  /** Returns the claim for extended resources with its requests on a node, or {@code null} if it needs no devices there. */
  @Nullable ClaimInfo specialClaimOn(@Nullable ClaimInfo special, boolean hasUserClaims, PodInfo pod, NodeInfo node) {
    return special != null
        && extendedResources.onNode(special, hasUserClaims, pod, node) instanceof ExtendedResources.OnNode.Devices devices
            ? devices.claim()
            : null;
  }

  void removed(PodInfo pod) {
    removedPods.add(pod.uid());
    List<ClaimInfo> claims = claimsOfPlacedPods.remove(pod.uid());
    if (claims == null) {
      claims = heldInCluster(pod);
    } else {
      claims.forEach(claim -> placedConsumers.merge(claim.uid(), -1, Integer::sum));
      placedByNode.getOrDefault(pod.nodeName(), new ArrayList<>()).removeIf(other -> other.uid().equals(pod.uid()));
    }
    for (ClaimInfo claim : current(claims)) {
      ClaimAllocation allocation = booked().get(claim.uid());
      boolean unused = placedConsumers.getOrDefault(claim.uid(), 0) == 0;
      if (allocation != null && unused && manager.release().isLeftByAll(claim, pod.nodeName(), removedPods)) {
        deallocate(claim);
      }
    }
  }

  /** Returns whether the claim still has its devices in the trial, and no pod that the trial has placed uses it. */
  boolean isBookedButUnused(ClaimInfo claim) {
    return booked().get(claim.uid()) != null && placedConsumers.getOrDefault(claim.uid(), 0) == 0;
  }

  /** Returns whether a trial has changed the claim or given it a consumer, so that the cluster's copy says nothing about its use. */
  boolean hasTouched(ClaimInfo claim) {
    return changedClaims.containsKey(claim.uid()) || hasPlacedConsumer(claim);
  }

  boolean hasPlacedConsumer(ClaimInfo claim) {
    return placedConsumers.getOrDefault(claim.uid(), 0) > 0;
  }

  void deallocate(ClaimInfo claim) {
    hasHiddenChanges = true; // the claim's pods may have left their nodes before the trial
    allocated = allocated().without(Objects.requireNonNull(booked().get(claim.uid())).taken());
    booked = booked().without(claim.uid());
    found.remove(claim.uid());
    change(claim, null);
  }

  /**
   * Returns the claims that the trial has allocated for the pending members of the pod's gang on a node, in the order of their pods. A
   * claim that any other pod of the trial uses is left out, since other devices might be beyond the reach of that pod's node.
   */
  List<ClaimInfo> claimsToJoin(PodInfo pod, String node) {
    Map<String, Integer> consumers = new LinkedHashMap<>();
    for (PodInfo other : placedByNode.getOrDefault(node, List.of())) {
      if (GangMembers.startTogether(groups, pod, other)) {
        Objects.requireNonNull(claimsOfPlacedPods.get(other.uid())).forEach(claim -> consumers.merge(claim.uid(), 1, Integer::sum));
      }
    }
    consumers.entrySet()
        .removeIf(claim -> !found.containsKey(claim.getKey()) || !claim.getValue().equals(placedConsumers.get(claim.getKey())));
    return consumers.keySet().stream().map(changedClaims::get).toList();
  }

  /** Returns a claim that the trial has allocated, with the requests that it has on its node. */
  ClaimToAllocate asSearched(ClaimInfo claim) {
    return Objects.requireNonNull(found.get(claim.uid())).claim();
  }

  /** Returns a copy of the devices that the trial has allocated, by the UID of their claim. */
  Map<String, ClaimDevices> found() {
    return Map.copyOf(found);
  }

  /** Returns the allocations of a pod that the trial or the cluster has placed. */
  List<AllocationResult> devicesOf(PodInfo pod) {
    List<ClaimInfo> claims = claimsOfPlacedPods.get(pod.uid());
    return (claims == null ? heldInCluster(pod) : claims).stream().flatMap(claim -> Stream.ofNullable(booked().get(claim.uid())))
        .map(ClaimAllocation::result).toList();
  }

  private List<ClaimInfo> heldInCluster(PodInfo pod) {
    List<ClaimInfo> claims = new ArrayList<>(manager.release().heldBy(pod));
    ClaimInfo special = extendedResources.specialClaim(pod);
    if (special != null && claims.stream().noneMatch(claim -> claim.uid().equals(special.uid()))) {
      claims.add(special);
    }
    return claims;
  }

  void placed(ClaimsState state, PodInfo pod) {
    NodeAllocation chosen = state.chooseOn(pod.nodeName());
    Iterator<ClaimDevices> results = chosen == null ? Collections.emptyIterator() : ClaimDevices.of(chosen.allocated()).iterator();
    for (ClaimInfo claim : results.hasNext() ? state.joined() : List.<ClaimInfo>of()) {
      deallocate(claim);
      allocate(claim, results.next(), pod.nodeName());
    }
    List<ClaimInfo> claims = IntStream.range(0, state.size()).mapToObj(state::claim).toList();
    claimsOfPlacedPods.put(pod.uid(), claims);
    if (!claims.isEmpty()) {
      placedByNode.computeIfAbsent(pod.nodeName(), node -> new ArrayList<>()).add(pod);
    }
    for (ClaimInfo claim : claims) {
      placedConsumers.merge(claim.uid(), 1, Integer::sum);
      // The claim for extended resources is the last one, and has no result on a node that needs none.
      if (!claim.isAllocated() && results.hasNext()) {
        allocate(claim, results.next(), pod.nodeName());
      }
    }
  }

  private void allocate(ClaimInfo claim, ClaimDevices devices, String node) {
    ClaimAllocation allocation = Objects.requireNonNull(change(claim, devices.found().results().get(devices.index())).allocation());
    allocated = allocated().with(allocation.taken());
    booked = booked().with(claim.uid(), allocation);
    found.put(claim.uid(), devices);
    Set<String> ownNode = Set.of(node);
    for (DeviceId device : allocation.taken().ids()) {
      hasHiddenChanges = hasHiddenChanges || !ownNode.equals(manager.pools().nodesOf(device.poolId()));
    }
  }

  private ClaimInfo change(ClaimInfo claim, @Nullable AllocationResult allocation) {
    ClaimInfo changed = withAllocation(claim, allocation);
    changedClaims.put(claim.uid(), changed);
    return changed;
  }

  /** Returns a copy that has this allocation and no consumers. */
  static ClaimInfo withAllocation(ClaimInfo claim, @Nullable AllocationResult allocation) {
    ResourceClaim copy = new ResourceClaim();
    copy.setMetadata(claim.claim().getMetadata());
    copy.setSpec(claim.claim().getSpec());
    copy.setStatus(new ResourceClaimStatus());
    copy.getStatus().setAllocation(allocation);
    return ClaimInfo.of(copy);
  }

  void reset() {
    removedPods.clear();
    changedClaims.clear();
    claimsOfPlacedPods.clear();
    placedConsumers.clear();
    placedByNode.clear();
    found.clear();
    allocated = null;
    booked = null;
    hasHiddenChanges = false;
  }
}
