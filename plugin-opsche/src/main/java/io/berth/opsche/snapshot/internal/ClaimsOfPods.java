package io.berth.opsche.snapshot.internal;

import io.berth.framework.Handle;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up the ResourceClaim behind an entry of a pod, which names it or has had it made from a template. */
public final class ClaimsOfPods {
  private final Lister<ResourceClaim> claims;

  private ClaimsOfPods(Handle handle) {
    claims = handle.lister(ResourceKind.RESOURCE_CLAIMS);
  }

  /** Returns the instance of the handle's scheduler. The first call opens a watch, so it comes before the scheduler starts. */
  public static ClaimsOfPods of(Handle handle) {
    return handle.shared(ClaimsOfPods.class, () -> new ClaimsOfPods(handle));
  }

  public Optional<ResourceClaim> find(PodInfo pod, PodResourceClaim entry) {
    return Optional.ofNullable(entry.getResourceClaimName()).or(() -> Stream.ofNullable(pod.pod().getStatus())
        .flatMap(status -> status.getResourceClaimStatuses().stream())
        .filter(status -> Objects.equals(status.getName(), entry.getName()))
        .findFirst().map(status -> status.getResourceClaimName()))
        .map(name -> claims.get(pod.namespace(), name));
  }
}
