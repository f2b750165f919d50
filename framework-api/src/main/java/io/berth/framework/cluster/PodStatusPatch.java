package io.berth.framework.cluster;

import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodExtendedResourceClaimStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A change to a pod's status as a scheduler makes it.
 *
 * @param conditions conditions to set, by type; the others stay
 * @param nominatedNodeName the new value, empty to clear it, {@code null} to leave it
 * @param extendedResourceClaimStatus which claim provides the pod's extended resources, {@code null} to leave what is there
 * @param extraNodeAllocatableResources what the pod's claims take of its node, as JSON objects; empty to clear it, {@code null} to leave it
 */
public record PodStatusPatch(
    List<PodCondition> conditions,
    @Nullable String nominatedNodeName,
    @Nullable PodExtendedResourceClaimStatus extendedResourceClaimStatus,
    @Nullable List<Map<String, Object>> extraNodeAllocatableResources) {
  /** Copies the lists. */
  public PodStatusPatch {
    conditions = List.copyOf(conditions);
    extraNodeAllocatableResources = extraNodeAllocatableResources == null ? null : List.copyOf(extraNodeAllocatableResources);
  }

  /** A change that leaves what the pod's claims take of its node. */
  public PodStatusPatch(
      List<PodCondition> conditions,
      @Nullable String nominatedNodeName,
      @Nullable PodExtendedResourceClaimStatus extendedResourceClaimStatus) {
    this(conditions, nominatedNodeName, extendedResourceClaimStatus, null);
  }

  /** Conditions and nomination alone. */
  public PodStatusPatch(List<PodCondition> conditions, @Nullable String nominatedNodeName) {
    this(conditions, nominatedNodeName, null);
  }

  /** The claim for extended resources alone. */
  public static PodStatusPatch ofExtendedResourceClaim(PodExtendedResourceClaimStatus status) {
    return new PodStatusPatch(List.of(), null, status);
  }
}
