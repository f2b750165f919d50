package io.berth.objects.internal.defaults;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.resource.PodResourcesOptions;
import io.berth.framework.resource.ExactQuantity;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.volumes.VolumeClaimInfo;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ReplicationController;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ExactDeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes what an object is charged in a ResourceQuota, under the names that {@code spec.hard} uses. Pure.
 *
 * <p>Source: pkg/quota/v1/evaluator/core (pods.go, resource_claims.go), v1.38.
 */
final class QuotaUsage {
  private static final ExactQuantity ONE = ExactQuantity.ofValue(1);
  private static final Set<String> COMPUTE = Set.of("cpu", "memory", "ephemeral-storage");
  private static final PodResourcesOptions WITH_STATUS =
      PodResourcesOptions.SPEC.withUseStatusResources(true).withInPlacePodLevelResourcesVerticalScaling(true)
          .withUseDraNodeAllocatableResourceClaimStatus(true);

  /** A request for all devices is charged the largest possible allocation. */
  private static final long ALL_DEVICES = 32;

  private QuotaUsage() {}

  /** Returns what any object of the kind is charged, whatever its state. */
  static Map<String, ExactQuantity> ofExistence(ResourceKind<?> kind) {
    return Map.of("count/" + kind.plural() + (kind.group().isEmpty() ? "" : "." + kind.group()), ONE);
  }

  /** Returns the charge of an object, given the extended resources of the device classes that have one. */
  static Map<String, ExactQuantity> of(ResourceKind<?> kind, HasMetadata object, Map<String, String> resourceByClass) {
    var usage = new HashMap<>(ofExistence(kind));
    if (object instanceof Pod pod && !PodPhases.isFinished(pod)) {
      usage.put(kind.plural(), ONE);
      usage.putAll(of(PodAmounts.of(pod, WITH_STATUS)));
    } else if (object instanceof ReplicationController) {
      usage.put(kind.plural(), ONE);
    } else if (object instanceof PersistentVolumeClaim stored) {
      var claim = new VolumeClaimInfo(stored);
      List<String> prefixes = claim.className().isEmpty() ? List.of("") : List.of("", claim.className() + ".storageclass.storage.k8s.io/");
      for (String prefix : prefixes) {
        usage.put(prefix + kind.plural(), ONE);
        usage.put(prefix + "requests.storage", claim.request());
      }
    } else if (object instanceof ResourceClaim claim && claim.getSpec() != null && claim.getSpec().getDevices() != null) {
      for (DeviceRequest request : claim.getSpec().getDevices().getRequests()) {
        devicesByClass(request).forEach((deviceClass, count) -> quotaNames(claim, deviceClass, resourceByClass.get(deviceClass))
            .forEach(name -> usage.merge(name, ExactQuantity.ofValue(count), ExactQuantity::plus)));
      }
    }
    return usage;
  }

  static Map<String, ExactQuantity> of(PodAmounts amounts) {
    var usage = new HashMap<String, ExactQuantity>();
    amounts.requests().forEach((name, amount) -> {
      usage.put("requests." + name, amount);
      if (COMPUTE.contains(name) || name.startsWith("hugepages-")) {
        usage.put(name, amount);
      }
    });
    amounts.limits().forEach((name, amount) -> {
      if (COMPUTE.contains(name)) {
        usage.put("limits." + name, amount);
      }
    });
    return usage;
  }

  /** Devices also count as the extended resources of their class, unless the claim was made for a pod that is charged for those. */
  private static List<String> quotaNames(ResourceClaim claim, String deviceClass, @Nullable String extendedResource) {
    String devices = deviceClass + ".deviceclass.resource.k8s.io/devices";
    Map<String, String> annotations = Objects.requireNonNullElse(claim.getMetadata().getAnnotations(), Map.of());
    return extendedResource == null || "true".equals(annotations.get("resource.kubernetes.io/extended-resource-claim"))
        ? List.of(devices)
        : List.of(devices, "requests." + extendedResource, "requests.deviceclass.resource.kubernetes.io/" + deviceClass);
  }

  private static Map<String, Long> devicesByClass(DeviceRequest request) {
    var devices = new HashMap<String, Long>();
    ExactDeviceRequest exact = request.getExactly();
    if (exact != null) {
      devices.put(exact.getDeviceClassName(), count(exact.getAllocationMode(), exact.getCount()));
    }
    for (DeviceSubRequest option : request.getFirstAvailable()) {
      devices.merge(option.getDeviceClassName(), count(option.getAllocationMode(), option.getCount()), Math::max);
    }
    return devices;
  }

  private static long count(@Nullable String mode, @Nullable Long count) {
    return "All".equals(mode) ? ALL_DEVICES : Objects.requireNonNullElse(count, 1L);
  }
}
