package io.berth.queues.internal.accounting;

import io.berth.framework.FeatureGates;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.selector.RequiredNodeAffinity;
import io.berth.framework.selector.TolerationSet;
import io.berth.resize.queues.SharedGpus;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a pod that decides which nodes it can use, apart from the amounts that it requests.
 *
 * @param claims the namespace and name of each claim or template
 */
public record NodeNeeds(
    List<ResourceName> resources, RequiredNodeAffinity affinity, TolerationSet tolerations, List<String> claims, boolean gpuFraction) {
  public static NodeNeeds of(PodInfo pod) {
    List<String> claims = claimsOf(pod)
        .map(claim -> pod.namespace() + "/" + claim.getResourceClaimTemplateName() + "/" + claim.getResourceClaimName()).toList();
    return new NodeNeeds(pod.resources().incoming().names(), pod.requiredNodeAffinity(), pod.tolerations(), claims,
        SharedGpus.annotationOf(pod.pod().getMetadata().getAnnotations()) != null);
  }

  public static Stream<PodResourceClaim> claimsOf(PodInfo pod) {
    return Stream.ofNullable(pod.pod().getSpec().getResourceClaims()).flatMap(List::stream);
  }

  public static boolean hasClaims(PodInfo pod) {
    List<PodResourceClaim> claims = pod.pod().getSpec().getResourceClaims();
    return claims != null && !claims.isEmpty();
  }

  /** Returns whether the claim exists and has its devices. */
  public static boolean isAllocated(@Nullable ResourceClaim claim) {
    return claim != null && claim.getStatus() != null && claim.getStatus().getAllocation() != null;
  }

  /** Returns the names of the pod's claims that are not made from a template. */
  public static Stream<String> namedClaims(PodInfo pod) {
    return claimsOf(pod).flatMap(claim -> Stream.ofNullable(claim.getResourceClaimName()));
  }

  /** Returns whether the node's labels and taints admit the pod. */
  public boolean areAllowedOn(NodeInfo node, FeatureGates gates) {
    boolean comparisons = gates.enabled(FeatureGates.TAINT_TOLERATION_COMPARISON_OPERATORS);
    return affinity.matches(node.name(), node.labels())
        && tolerations.firstUntolerated(node.taints(), taint -> !taint.effect().equals("PreferNoSchedule"), comparisons) == null;
  }
}
