package io.berth.opsche.enforce;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the resource claims that the victims of a plan must release. */
final class VictimClaims {
  private final Lister<ResourceClaim> claims;

  VictimClaims(Handle handle) {
    claims = handle.lister(ResourceKind.RESOURCE_CLAIMS);
  }

  /** Notes the claims that only these pods use, and returns a function that names the ones not yet released. */
  Supplier<List<String>> follow(List<PodInfo> victims) {
    Set<String> uids = victims.stream().map(PodInfo::uid).collect(Collectors.toSet());
    List<ObjectMeta> held = victims.stream()
        .map(PodInfo::namespace)
        .distinct()
        .flatMap(namespace -> claims.list(namespace).stream())
        .filter(claim -> isAllocatedOnlyFor(claim, uids) && !claim.getStatus().getReservedFor().isEmpty())
        .map(ResourceClaim::getMetadata)
        .toList();
    return () -> held.stream()
        .filter(claim -> isAllocatedOnlyFor(claims.get(claim.getNamespace(), claim.getName()), uids))
        .map(claim -> "claim " + claim.getNamespace() + "/" + claim.getName())
        .toList();
  }

  /** A claim without consumers is still allocated until its controller has acted. A claim that a new pod uses is no longer awaited. */
  private static boolean isAllocatedOnlyFor(@Nullable ResourceClaim claim, Set<String> uids) {
    ResourceClaimStatus status = claim == null ? null : claim.getStatus();
    return status != null
        && status.getAllocation() != null
        && status.getReservedFor().stream().allMatch(consumer -> uids.contains(consumer.getUid()));
  }
}
