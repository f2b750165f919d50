package io.berth.resize.queues;

import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.gpus.ClaimCeilings;
import io.berth.objects.internal.gpus.GpuPart;
import io.berth.objects.internal.gpus.GpuPool;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.CapacityRequirements;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSelector;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ExactDeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a resource claim that decides its charge: its devices if it is allocated, and otherwise its requests. Administrative access
 * takes no device, and is left out.
 *
 * @param requests the alternatives of each request
 */
record GpuClaim(List<List<Option>> requests, List<Held> devices) {
  /** The demands of a request on each of its devices, or with {@code all} on all matching devices of a node. */
  record Ask(String deviceClass, List<String> selectors, Map<String, BigInteger> capacity, boolean all) {
    static Ask ofClass(String name) {
      return new Ask(name, List.of(), Map.of(), false);
    }
  }

  /** One way to satisfy a request. The count is 1 for all devices. Only an alternative has a name: {@code request/subrequest}. */
  record Option(String name, Ask ask, long count) {
    static Option of(@Nullable String deviceClass, @Nullable List<DeviceSelector> selectors, @Nullable CapacityRequirements capacity,
        @Nullable String mode, @Nullable Long count) {
      boolean all = "All".equals(mode);
      var ask = new Ask(requireNonNullElse(deviceClass, ""), expressions(selectors),
          GpuPart.amounts(capacity == null ? null : capacity.getRequests()), all);
      return new Option("", ask, all ? 1 : Math.max(1, requireNonNullElse(count, 1L)));
    }

    Option named(String value) {
      return new Option(value, ask, count);
    }
  }

  /** An allocated device, or a share of it. */
  record Held(String driver, String poolKey, String device, Map<String, BigInteger> consumed) {
    static Held of(DeviceRequestAllocationResult result) {
      return new Held(requireNonNullElse(result.getDriver(), ""), GpuPool.key(result.getDriver(), result.getPool()),
          requireNonNullElse(result.getDevice(), ""), GpuPart.amounts(result.getConsumedCapacity()));
    }
  }

  static GpuClaim of(ResourceClaim claim) {
    DeviceClaim spec = claim.getSpec() == null ? null : claim.getSpec().getDevices();
    List<DeviceRequest> requests = orEmpty(spec == null ? null : spec.getRequests());
    AllocationResult allocation = claim.getStatus() == null ? null : claim.getStatus().getAllocation();
    if (allocation == null) {
      boolean hasConstraints = spec != null && !orEmpty(spec.getConstraints()).isEmpty();
      return new GpuClaim(requests.stream().filter(request -> !isAdmin(request)).map(request -> options(request, hasConstraints)).toList(),
          List.of());
    }
    Set<String> admin = requests.stream().filter(GpuClaim::isAdmin).map(DeviceRequest::getName).collect(Collectors.toSet());
    return new GpuClaim(List.of(), orEmpty(allocation.getDevices() == null ? null : allocation.getDevices().getResults()).stream()
        .filter(result -> !admin.contains(result.getRequest())).map(Held::of).toList());
  }

  private static boolean isAdmin(DeviceRequest request) {
    return request.getExactly() != null && Boolean.TRUE.equals(request.getExactly().getAdminAccess());
  }

  private static List<Option> options(DeviceRequest request, boolean hasConstraints) {
    ExactDeviceRequest exact = request.getExactly();
    if (exact != null) {
      return List.of(
          Option.of(exact.getDeviceClassName(), exact.getSelectors(), exact.getCapacity(), exact.getAllocationMode(), exact.getCount()));
    }
    // A constraint may rule out one alternative alone, so that the claim gets any of the others.
    List<DeviceSubRequest> possible = new ArrayList<>();
    for (DeviceSubRequest later : orEmpty(request.getFirstAvailable())) {
      if (hasConstraints || possible.stream().noneMatch(earlier -> fitsWherever(earlier, later))) {
        possible.add(later);
      }
    }
    return possible.stream().map(each -> option(each).named(request.getName() + "/" + each.getName())).toList();
  }

  /** Returns whether the later alternative asks for at least as many of the same devices. The allocator then never chooses it. */
  private static boolean fitsWherever(DeviceSubRequest earlier, DeviceSubRequest later) {
    return option(earlier).ask.equals(option(later).ask) && option(earlier).count <= option(later).count
        && capacityNames(earlier).equals(capacityNames(later))
        && orEmpty(earlier.getTolerations()).containsAll(orEmpty(later.getTolerations()));
  }

  /** An {@link Ask} has these names without their domains. */
  private static Set<String> capacityNames(DeviceSubRequest request) {
    CapacityRequirements capacity = request.getCapacity();
    return capacity == null || capacity.getRequests() == null ? Set.of() : capacity.getRequests().keySet();
  }

  private static Option option(DeviceSubRequest request) {
    return Option.of(request.getDeviceClassName(), request.getSelectors(), request.getCapacity(), request.getAllocationMode(),
        request.getCount());
  }

  static List<String> expressions(@Nullable List<DeviceSelector> selectors) {
    return orEmpty(selectors).stream().flatMap(selector -> Stream.ofNullable(selector.getCel()))
        .flatMap(cel -> Stream.ofNullable(cel.getExpression())).toList();
  }

  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return requireNonNullElse(list, List.of());
  }

  /** Returns the alternatives of a request that a size leaves. */
  static List<Option> within(ClaimCeilings.Size size, List<Option> options) {
    int last = lastAmong(options, size.alternatives());
    if (last < 0) {
      return options;
    }
    List<Option> noLater = options.subList(0, last + 1);
    return size.mayGrow() ? noLater : noLater.stream().dropWhile(option -> !size.alternatives().contains(option.name())).toList();
  }

  /** Returns the index of the last option that has one of these names, or -1. */
  static int lastAmong(List<Option> options, Set<String> names) {
    return IntStream.range(0, options.size()).filter(i -> names.contains(options.get(i).name())).max().orElse(-1);
  }

  boolean hasAlternatives() {
    return requests.stream().anyMatch(options -> options.size() > 1);
  }

  Stream<Ask> asks() {
    return requests.stream().flatMap(List::stream).map(Option::ask);
  }

  List<String> poolKeys() {
    return devices.stream().map(Held::poolKey).distinct().toList();
  }
}
