package io.berth.dynamicresources.internal;

import io.berth.dynamicresources.internal.claims.ClaimAllocation;
import io.berth.dynamicresources.internal.claims.ClaimInfo;
import io.berth.dynamicresources.internal.claims.ClaimReference;
import io.berth.dynamicresources.internal.claims.ClaimTracker;
import io.berth.dynamicresources.internal.claims.PendingAllocation;
import io.berth.dynamicresources.slices.DevicePools;
import io.berth.framework.FeatureGates;
import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.services.internal.room.RoomControl;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a claim is released when pods leave a node: the one answer for simulations, for nominations and for the record of victims'
 * claims.
 *
 * <p>A claim is released when every consumer leaves, or is on its way out on that node. Its consumers are the pods that it is reserved for
 * and those that hold an allocation of it in flight. Anybody else keeps it: a pod on another node, a pod that nobody knows, a pod of a pod
 * group, a consumer that is no pod.
 *
 * <p>Source: KEP-5690, Preemption simulation and Claim nomination.
 */
public final class ClaimRelease {
  /** The name of a claim for extended resources while it is in memory only. Its UID is that of the pod, followed by this name. */
  public static final String UNWRITTEN = "<extended-resources>";

  /** The annotation that marks a claim for extended resources. */
  public static final String EXTENDED_RESOURCES = "resource.kubernetes.io/extended-resource-claim";

  private final ClaimTracker tracker;
  private final Function<PodInfo, @Nullable ClaimInfo> writtenSpecialClaims;
  private final Handle handle;
  private final RoomControl room;
  private final boolean schedulesGroups;

  /** The function returns the claim for extended resources that the cluster has for a pod. */
  public ClaimRelease(ClaimTracker tracker, Function<PodInfo, @Nullable ClaimInfo> writtenSpecialClaims, Handle handle, RoomControl room) {
    this.writtenSpecialClaims = writtenSpecialClaims;
    this.tracker = tracker;
    this.handle = handle;
    this.room = room;
    this.schedulesGroups = handle.featureGates().enabled(FeatureGates.GENERIC_WORKLOAD);
  }

  /** Returns whether the pod's devices are freed and held. A pod that names a pod group takes part only if such groups are scheduled. */
  public boolean takesPart(PodInfo pod) {
    return schedulesGroups || pod.pod().getSpec() == null || pod.pod().getSpec().getSchedulingGroup() == null;
  }

  /** Returns whether the pod's spec names claims. */
  public static boolean hasClaims(PodInfo pod) {
    PodSpec spec = pod.pod().getSpec();
    return spec != null && spec.getResourceClaims() != null && !spec.getResourceClaims().isEmpty();
  }

  /** Returns whether the pod's spec names claims, or an extended resource that devices may provide. */
  public static boolean mayNeedDevices(PodInfo pod) {
    return hasClaims(pod) || pod.resources().incoming().names().stream().anyMatch(ResourceName::isDraExtended);
  }

  /** Returns whether the pod's spec names claims, or the pod has devices for extended resources. */
  public boolean mayHoldClaims(PodInfo pod) {
    return hasClaims(pod) || !specialClaimsOf(pod).isEmpty();
  }

  /** Returns whether the scheduler has made the claim for a pod's extended resources. */
  public static boolean isForExtendedResources(ClaimInfo claim) {
    Map<String, String> annotations = claim.claim().getMetadata().getAnnotations();
    return annotations != null && "true".equals(annotations.get(EXTENDED_RESOURCES));
  }

  /** Returns whether this is a claim for extended resources that is in memory only. */
  public static boolean isUnwritten(ClaimInfo claim) {
    return UNWRITTEN.equals(claim.name());
  }

  /** Returns the existing claims that the pod's spec names. */
  public Stream<ClaimInfo> namedBy(PodInfo pod) {
    return ClaimReference.of(pod.pod()).stream()
        .flatMap(reference -> Stream.ofNullable(reference.name() == null ? null : tracker.get(pod.namespace(), reference.name())));
  }

  /** Returns whether the pod names a claim that has no allocation. */
  public boolean needsAllocation(PodInfo pod) {
    return namedBy(pod).anyMatch(claim -> !claim.isAllocated());
  }

  /** Returns whether the cluster shows an allocation for the claim, and no consumer except these pods. */
  public boolean isLeftOver(ClaimInfo claim, Set<String> podUids) {
    return claim.isAllocated() && tracker.pending(claim.uid()) == null && isUnusedByOthers(claim, podUids);
  }

  /** Returns whether the claim is reserved for no consumer except these pods. */
  public static boolean isUnusedByOthers(ClaimInfo claim, Set<String> podUids) {
    return claim.reservedFor().stream().map(ResourceClaimConsumerReference::getUid).allMatch(podUids::contains);
  }

  /** Returns whether the cluster shows a node for the pod. */
  public boolean isBound(PodInfo pod) {
    PodInfo known = handle.pod(pod.key());
    return known != null && known.uid().equals(pod.uid()) && !known.nodeName().isEmpty();
  }

  /** Returns whether evicting these pods from the node frees the claim's devices for a preemptor there. */
  public boolean isFreed(ClaimInfo claim, ClaimAllocation booked, String node, Set<String> evicted, DevicePools pools) {
    return isHeldByAny(claim, evicted) && isLeftByAll(claim, node, evicted) && booked.isLocal(node, pools);
  }

  /** Returns whether the claim still has devices, and loses them once these pods have left the node. */
  public boolean isSettling(String claimUid, String node, Set<String> leaving) {
    ClaimInfo claim = tracker.byUid(claimUid);
    return tracker.booked(claimUid) != null && (claim == null || isLeftByAll(claim, node, leaving));
  }

  /** Returns the claims that the pod is a consumer of, with the one for its extended resources. */
  public List<ClaimInfo> heldBy(PodInfo pod) {
    List<ClaimInfo> special = specialClaimsOf(pod);
    return special.isEmpty() ? namedAndHeldBy(pod) : Stream.concat(namedAndHeldBy(pod).stream(), special.stream()).distinct().toList();
  }

  /** While the pod is being bound, its devices may be booked both in flight and for the written claim. */
  private List<ClaimInfo> specialClaimsOf(PodInfo pod) {
    ClaimInfo written = writtenSpecialClaims.apply(pod);
    PendingAllocation inFlight = tracker.pendingUids().isEmpty() ? null : tracker.pending(pod.uid() + UNWRITTEN);
    if (written == null && inFlight == null) {
      return List.of();
    }
    return Stream.concat(Stream.ofNullable(written).filter(claim -> isConsumer(claim, pod.uid())),
        Stream.ofNullable(inFlight).map(PendingAllocation::claim)).toList();
  }

  private List<ClaimInfo> namedAndHeldBy(PodInfo pod) {
    if (!hasClaims(pod)) {
      return List.of();
    }
    List<PodResourceClaim> entries = pod.pod().getSpec().getResourceClaims();
    if (entries.size() == 1) {
      ClaimInfo claim = heldBy(pod, entries.get(0));
      return claim == null ? List.of() : List.of(claim);
    }
    List<ClaimInfo> held = new ArrayList<>(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      ClaimInfo claim = heldBy(pod, entries.get(i));
      if (claim != null && !held.contains(claim)) {
        held.add(claim);
      }
    }
    return held;
  }

  private @Nullable ClaimInfo heldBy(PodInfo pod, PodResourceClaim entry) {
    String name = ClaimReference.nameOf(pod.pod(), entry);
    ClaimInfo claim = name == null ? null : tracker.get(pod.namespace(), name);
    return claim != null && isConsumer(claim, pod.uid()) ? claim : null;
  }

  private boolean isConsumer(ClaimInfo claim, String podUid) {
    if (claim.isReservedFor(podUid)) {
      return true;
    }
    PendingAllocation inFlight = tracker.pending(claim.uid());
    return inFlight != null && inFlight.podUids().contains(podUid);
  }

  /** Whether one of these pods is a consumer of the claim. */
  public boolean isHeldByAny(ClaimInfo claim, Set<String> podUids) {
    if (podUids.isEmpty()) {
      return false;
    }
    for (ResourceClaimConsumerReference consumer : claim.reservedFor()) {
      if (podUids.contains(consumer.getUid())) {
        return true;
      }
    }
    PendingAllocation inFlight = tracker.pending(claim.uid());
    return inFlight != null && !Collections.disjoint(podUids, inFlight.podUids());
  }

  /**
   * Whether every consumer of the claim leaves, given that the pods with these UIDs leave the node.
   *
   * @param leaving pods that {@linkplain #takesPart take part} all of them
   */
  public boolean isLeftByAll(ClaimInfo claim, String node, Set<String> leaving) {
    PendingAllocation inFlight = tracker.pending(claim.uid());
    if (inFlight != null && !leaving.containsAll(inFlight.podUids())) {
      return false;
    }
    for (ResourceClaimConsumerReference consumer : claim.reservedFor()) {
      if (!ClaimInfo.isPod(consumer) || !leaves(claim, consumer, node, leaving)) {
        return false;
      }
    }
    return true;
  }

  private boolean leaves(ClaimInfo claim, ResourceClaimConsumerReference consumer, String node, Set<String> leaving) {
    // A pod of that set takes part: a simulation takes no others away, a record is made of claims that all consumers leave, none of whom is
    // of a group then, and a pod's group never changes. So nobody need look who it is.
    if (leaving.contains(consumer.getUid())) {
      return true;
    }
    PodInfo pod = known(claim, consumer);
    return pod != null && pod.terminating() && node.equals(pod.nodeName()) && takesPart(pod)
        && room.isLeaving(pod);
  }

  /** Whether the claim is reserved for a pod that is on its way out, wherever that is. */
  public boolean isOfPodsOnTheirWayOut(ClaimInfo claim) {
    for (ResourceClaimConsumerReference consumer : claim.reservedFor()) {
      PodInfo pod = known(claim, consumer);
      if (pod != null && pod.terminating()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the consumer's pod, or {@code null} if it is gone or has ended. */
  public @Nullable PodInfo known(ClaimInfo claim, ResourceClaimConsumerReference consumer) {
    PodInfo pod = handle.pod(claim.namespace() + "/" + consumer.getName());
    return pod != null && pod.uid().equals(consumer.getUid()) ? pod : null;
  }
}
