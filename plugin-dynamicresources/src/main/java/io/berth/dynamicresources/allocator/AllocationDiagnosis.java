package io.berth.dynamicresources.allocator;

import io.berth.dynamicresources.internal.allocator.Request;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceConstraint;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Finds the smallest part of a pod's claims that cannot be allocated on a node: a request, a constraint, a claim, or all of them. */
final class AllocationDiagnosis {

  private final RequestDiagnosis requests;
  private final Function<ResourceClaim, ClaimToAllocate> parser;
  private final Function<List<ClaimToAllocate>, AllocationOutcome> search;

  AllocationDiagnosis(
      RequestDiagnosis requests,
      Function<ResourceClaim, ClaimToAllocate> parser,
      Function<List<ClaimToAllocate>, AllocationOutcome> search) {
    this.requests = requests;
    this.parser = parser;
    this.search = search;
  }

  List<String> causes(List<ClaimToAllocate> claims) {
    AllocationOutcome outcome = search.apply(claims);
    if (outcome instanceof Allocated) {
      return new ArrayList<>();
    }
    List<String> causes = new ArrayList<>();
    claims.forEach(claim -> ofClaim(claim).forEach(cause -> causes.add("claim " + claim.key() + ", " + cause)));
    if (causes.isEmpty() && outcome instanceof AllocationOutcome.NotPossible) {
      causes.add("the free devices do not suffice for the claims " + claims + " together");
    }
    causes.addAll(requests.unusablePools());
    return causes;
  }

  private List<String> ofClaim(ClaimToAllocate claim) {
    List<String> causes = claim.requests().stream().flatMap(request -> requests.causes(claim, request).stream()).toList();
    if (!causes.isEmpty() || !isImpossible(claim)) {
      return causes;
    }
    if (isImpossible(withConstraints(claim, List.of()))) {
      List<String> names = claim.requests().stream().map(Request::name).toList();
      return List.of("requests " + names + ": the free devices, their capacity or their shared counters do not suffice for all together");
    }
    List<String> constraints = claim.claim().getSpec().getDevices().getConstraints().stream()
        .map(constraint -> withConstraints(claim, List.of(constraint)))
        .filter(this::isImpossible)
        .map(alone -> requests.unmet(alone, alone.constraints().get(0)))
        .toList();
    return constraints.isEmpty() ? List.of("constraints: each can be met alone, but no set of free devices meets all") : constraints;
  }

  private boolean isImpossible(ClaimToAllocate claim) {
    return search.apply(List.of(claim)) instanceof AllocationOutcome.NotPossible;
  }

  private ClaimToAllocate withConstraints(ClaimToAllocate claim, List<DeviceConstraint> constraints) {
    var copy = new ResourceClaimBuilder(claim.claim());
    return parser.apply(copy.editSpec().editDevices().withConstraints(constraints).endDevices().endSpec().build());
  }
}
