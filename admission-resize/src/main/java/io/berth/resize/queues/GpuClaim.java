package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ExactDeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The GPUs of a resource claim: those that are allocated, or before that the most that its requests can get. As in KAI, a GPU is a device
 * of a class with "gpu" in its name. Administrative access takes no device.
 */
record GpuClaim(List<Request> requests) {
  static final GpuClaim NONE = new GpuClaim(List.of());

  /** The largest count among a request's alternatives, and whether one of them takes all devices of the node. */
  record Request(long count, boolean all) {
    static Request of(@Nullable String deviceClass, @Nullable String mode, @Nullable Long count) {
      boolean all = "All".equals(mode);
      return isGpu(deviceClass) ? new Request(all ? 1 : Math.max(1, requireNonNullElse(count, 1L)), all) : new Request(0, false);
    }

    Request max(Request other) {
      return new Request(Math.max(count, other.count), all || other.all);
    }
  }

  static GpuClaim of(ResourceClaim claim) {
    DeviceClaim devices = claim.getSpec() == null ? null : claim.getSpec().getDevices();
    // By the name that an allocation result has.
    Map<String, Request> options = new HashMap<>();
    List<Request> requests = new ArrayList<>();
    for (DeviceRequest request : orEmpty(devices == null ? null : devices.getRequests())) {
      Request largest = new Request(0, false);
      ExactDeviceRequest exact = request.getExactly();
      if (exact != null && !Boolean.TRUE.equals(exact.getAdminAccess())) {
        largest = Request.of(exact.getDeviceClassName(), exact.getAllocationMode(), exact.getCount());
        options.put(request.getName(), largest);
      }
      for (DeviceSubRequest alternative : orEmpty(request.getFirstAvailable())) {
        Request option = Request.of(alternative.getDeviceClassName(), alternative.getAllocationMode(), alternative.getCount());
        options.put(request.getName() + "/" + alternative.getName(), option);
        largest = largest.max(option);
      }
      requests.add(largest);
    }
    AllocationResult allocation = claim.getStatus() == null ? null : claim.getStatus().getAllocation();
    if (allocation != null) {
      long allocated = orEmpty(allocation.getDevices() == null ? null : allocation.getDevices().getResults()).stream()
          .map(result -> options.get(result.getRequest())).filter(option -> option != null && option.count > 0).count();
      requests = List.of(new Request(allocated, false));
    }
    return new GpuClaim(requests.stream().filter(request -> request.count > 0).toList());
  }

  static boolean isGpu(@Nullable String name) {
    return name != null && name.contains("gpu");
  }

  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return requireNonNullElse(list, List.of());
  }

  boolean dependsOnNode() {
    return requests.stream().anyMatch(Request::all);
  }

  BigDecimal count(long devicesOfNode) {
    return requests.stream().map(request -> BigDecimal.valueOf(request.all ? Math.max(request.count, devicesOfNode) : request.count))
        .reduce(BigDecimal.ZERO, BigDecimal::add);
  }
}
