package io.berth.opsche.snapshot.internal;

import io.berth.framework.cluster.Lister;
import io.berth.framework.model.PodInfo;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Looks up the ResourceClaim behind an entry of a pod, which names it or has had it made from a template. */
public final class ClaimsOfPods {
  private ClaimsOfPods() {}

  public static Optional<ResourceClaim> find(Lister<ResourceClaim> claims, PodInfo pod, PodResourceClaim entry) {
    return Optional.ofNullable(entry.getResourceClaimName()).or(() -> Stream.ofNullable(pod.pod().getStatus())
        .flatMap(status -> status.getResourceClaimStatuses().stream())
        .filter(status -> Objects.equals(status.getName(), entry.getName()))
        .findFirst().map(status -> status.getResourceClaimName()))
        .map(name -> claims.get(pod.namespace(), name));
  }
}
