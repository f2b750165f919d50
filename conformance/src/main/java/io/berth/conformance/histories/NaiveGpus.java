package io.berth.conformance.histories;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimStatus;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The GPUs in claims and slices, counted from scratch. A GPU is a device of a class, or of a driver, with "gpu" in its name. */
final class NaiveGpus {
  private final Seen seen;
  private final Map<String, ResourceClaim> claims = new HashMap<>();

  NaiveGpus(Seen seen) {
    this.seen = seen;
    for (ResourceClaim claim : seen.all(ResourceKind.RESOURCE_CLAIMS)) {
      if (options(claim).values().stream().anyMatch(count -> count > 0)) {
        claims.put(claim.getMetadata().getNamespace() + "/" + claim.getMetadata().getName(), claim);
      }
    }
  }

  /** Returns the GPUs that the pods' claims have, each claim once. A claim without an allocation counts the least that it can get. */
  long of(Stream<Pod> pods) {
    return claims.isEmpty() ? 0 : pods.flatMap(this::claimsOf).distinct().map(claims::get).mapToLong(NaiveGpus::count).sum();
  }

  /** Returns whether each claim belongs to one pod and has a fixed count, so that only one charge is right. */
  boolean areExact() {
    return claims.values().stream().allMatch(claim -> !claim.getMetadata().getOwnerReferences().isEmpty()
        && claim.getSpec().getDevices().getRequests().stream()
            .allMatch(request -> request.getExactly() != null && request.getExactly().getCount() != null));
  }

  /** Returns the devices of each pool's newest generation, unless the pool belongs to a node that is missing or cordoned. */
  long total() {
    Set<String> open = seen.all(ResourceKind.NODES).stream().filter(node -> !Boolean.TRUE.equals(node.getSpec().getUnschedulable()))
        .map(node -> node.getMetadata().getName()).collect(Collectors.toSet());
    List<ResourceSliceSpec> slices =
        seen.all(ResourceKind.RESOURCE_SLICES).stream().map(ResourceSlice::getSpec)
            .filter(slice -> slice.getDriver().contains("gpu")).toList();
    return slices.stream()
        .filter(slice -> slice.getNodeName() == null || open.contains(slice.getNodeName()))
        .filter(slice -> slices.stream().map(ResourceSliceSpec::getPool)
            .noneMatch(pool -> pool.getName().equals(slice.getPool().getName()) && pool.getGeneration() > slice.getPool().getGeneration()))
        .mapToLong(slice -> slice.getDevices().size()).sum();
  }

  private Stream<String> claimsOf(Pod pod) {
    return Stream.concat(
        pod.getSpec().getResourceClaims().stream().map(PodResourceClaim::getResourceClaimName),
        pod.getStatus().getResourceClaimStatuses().stream().map(PodResourceClaimStatus::getResourceClaimName))
        .map(name -> pod.getMetadata().getNamespace() + "/" + name).filter(claims::containsKey);
  }

  private static long count(ResourceClaim claim) {
    Map<String, Long> options = options(claim);
    if (claim.getStatus() != null && claim.getStatus().getAllocation() != null) {
      return claim.getStatus().getAllocation().getDevices().getResults().stream()
          .filter(result -> options.getOrDefault(result.getRequest(), 0L) > 0).count();
    }
    return claim.getSpec().getDevices().getRequests().stream()
        .mapToLong(request -> options.entrySet().stream().filter(option -> (option.getKey() + "/").startsWith(request.getName() + "/"))
            .mapToLong(Map.Entry::getValue).min().orElse(0))
        .sum();
  }

  /** Returns the fewest GPUs of each request or alternative, by the name that an allocation gives it. */
  private static Map<String, Long> options(ResourceClaim claim) {
    Map<String, Long> options = new HashMap<>();
    for (DeviceRequest request : claim.getSpec().getDevices().getRequests()) {
      if (request.getExactly() != null) {
        options.put(request.getName(), gpus(request.getExactly().getDeviceClassName(), request.getExactly().getCount()));
      }
      request.getFirstAvailable()
          .forEach(option -> options.put(request.getName() + "/" + option.getName(), gpus(option.getDeviceClassName(), option.getCount())));
    }
    return options;
  }

  private static long gpus(String deviceClass, @Nullable Long count) {
    return deviceClass.contains("gpu") ? requireNonNullElse(count, 1L) : 0;
  }
}
