package io.berth.queues.internal.emptycluster;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.Lister;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.queues.internal.accounting.NodeNeeds;
import io.berth.services.internal.ports.PoolRule;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything of a pod for which a filter may reject an empty node for good. Pods with equal needs share their answer.
 *
 * @param gpuFractions KAI's annotations that ask for parts of GPUs, which the requests do not show
 * @param claims the spec of each claim that exists and has no devices yet
 * @param volumes the key of each PersistentVolumeClaim
 */
public record PodNeeds(String profile, NodeNeeds nodes, Resources requests, @Nullable PoolRule pool,
    Set<Map.Entry<String, String>> gpuFractions, List<ResourceClaimSpec> claims, List<String> volumes) {

  static PodNeeds of(PodInfo pod, @Nullable PoolRule pool, @Nullable Lister<ResourceClaim> claims) {
    NodeNeeds nodes = NodeNeeds.of(pod);
    return new PodNeeds(pod.schedulerName(), nodes, pod.resources().incoming(), pool, nodes.gpuFraction() ? gpuFractionsOf(pod) : Set.of(),
        claims == null || nodes.claims().isEmpty() ? List.of() : claimsOf(pod, claims), volumesOf(pod));
  }

  private static Set<Map.Entry<String, String>> gpuFractionsOf(PodInfo pod) {
    return pod.pod().getMetadata().getAnnotations().entrySet().stream()
        .filter(entry -> AnnotationKeys.asksForGpuFraction(entry.getKey()) || entry.getKey().equals(AnnotationKeys.GPU_FRACTION_DEVICES))
        .collect(Collectors.toSet());
  }

  private static List<ResourceClaimSpec> claimsOf(PodInfo pod, Lister<ResourceClaim> claims) {
    Stream<String> generated = generatedClaims(pod).stream().flatMap(claim -> Stream.ofNullable(claim.getResourceClaimName()));
    return Stream.concat(NodeNeeds.namedClaims(pod), generated).flatMap(name -> Stream.ofNullable(claims.get(pod.namespace(), name)))
        .filter(claim -> !NodeNeeds.isAllocated(claim)).map(ResourceClaim::getSpec).toList();
  }

  /** Returns the claims that the pod has got from its templates so far. */
  public static List<PodResourceClaimStatus> generatedClaims(PodInfo pod) {
    PodStatus status = pod.pod().getStatus();
    return status == null ? List.of() : requireNonNullElse(status.getResourceClaimStatuses(), List.of());
  }

  private static List<String> volumesOf(PodInfo pod) {
    List<String> keys = new ArrayList<>();
    for (Volume volume : requireNonNullElse(pod.pod().getSpec().getVolumes(), List.<Volume>of())) {
      if (volume.getPersistentVolumeClaim() != null) {
        keys.add(pod.namespace() + "/" + volume.getPersistentVolumeClaim().getClaimName());
      } else if (volume.getEphemeral() != null) {
        keys.add(pod.key() + "-" + volume.getName());
      }
    }
    return keys;
  }

  PodNeeds with(Resources otherRequests, List<String> otherVolumes) {
    return new PodNeeds(profile, nodes, otherRequests, pool, gpuFractions, claims, otherVolumes);
  }

  public boolean isInPool(NodeInfo node) {
    return pool == null || pool.allows(node.labels());
  }
}
