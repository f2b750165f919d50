package io.berth.conformance.histories.dra;

import io.berth.dynamicresources.DynamicResourcesInvariants;
import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.scenario.World;
import io.berth.scenario.WorldObserver;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The claims that were still allocated when devices began to be held for them, because a preemptor shares them with its victims. Pods wait for
 * their new allocation: a reservation would race the claim controller, as the story {@code claim-shared-with-victim-is-not-held} shows.
 */
final class LapsingClaims implements WorldObserver {
  private final DraRun run;
  /** The names with their namespaces, by UID. */
  private final Map<String, String> lapsing = new HashMap<>();
  private Set<String> held = Set.of();

  LapsingClaims(DraRun run) {
    this.run = run;
  }

  @Override
  public void afterEvent(World world) {
    Handle handle = run.handle();
    Set<String> before = held;
    held = handle == null ? Set.of()
        : DynamicResourcesInvariants.held(handle).stream().flatMap(hold -> hold.allocations().keySet().stream())
            .collect(Collectors.toSet());
    lapsing.keySet().retainAll(held);
    if (!before.containsAll(held)) {
      Stream.concat(world.cluster().list(ResourceKind.RESOURCE_CLAIMS).stream(),
          Stream.ofNullable(world.known()).flatMap(known -> known.all(ResourceKind.RESOURCE_CLAIMS).stream()))
          .filter(claim -> claim.getStatus() != null && claim.getStatus().getAllocation() != null).map(ResourceClaim::getMetadata)
          .filter(claim -> held.contains(claim.getUid()) && !before.contains(claim.getUid()))
          .forEach(claim -> lapsing.put(claim.getUid(), claim.getNamespace() + "/" + claim.getName()));
    }
  }

  boolean areNamedBy(Pod pod) {
    return pod.getSpec().getResourceClaims().stream()
        .anyMatch(claim -> lapsing.containsValue(pod.getMetadata().getNamespace() + "/" + claim.getResourceClaimName()));
  }
}
