package io.berth.dynamicresources;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.ExtraResources;
import io.berth.framework.resource.ExactQuantity;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableMapping;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableOverhead;
import io.fabric8.kubernetes.api.model.resource.v1.NodeAllocatableResource;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sums up what the devices of one pod take of its node. A device's mapping and its overhead for the pod count once. Its overhead for a
 * container counts for each container that uses it.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources/nodeallocatabledynamicresources.go (buildNodeAllocatableDRAInfo),
 * v1.38.0-rc.0.
 */
final class ClaimedAmounts {
  private static final int DIGITS_OF_NANO = 9;

  private final PodSpec spec;
  private final Map<String, ExactQuantity> ofPod = new TreeMap<>();
  private final Map<String, Map<String, ExactQuantity>> requestsByContainer = new HashMap<>();
  private final Map<String, Map<String, ExactQuantity>> limitsByContainer = new HashMap<>();

  ClaimedAmounts(PodSpec spec) {
    this.spec = spec;
  }

  /**
   * Adds an allocated device.
   *
   * @throws IllegalArgumentException if an amount is negative, or the allocation lacks the capacity that a mapping needs
   */
  void add(DeviceRequestAllocationResult device, Map<String, NodeAllocatableResource> resources, Collection<String> containers) {
    resources.forEach((name, resource) -> {
      NodeAllocatableOverhead overhead = requireNonNullElse(resource.getOverhead(), new NodeAllocatableOverhead());
      Stream.of(mapped(name, resource.getMapping(), device), read(name, overhead.getPerPod())).filter(Objects::nonNull).forEach(amount -> {
        ofPod.merge(name, amount, ExactQuantity::plus);
        // Each container may use it, so it raises their limits. In their requests, it would count several times.
        addTo(limitsByContainer, containers, name, amount);
      });
      ExactQuantity perContainer = read(name, overhead.getPerContainer());
      if (perContainer != null) {
        addTo(requestsByContainer, containers, name, perContainer);
        addTo(limitsByContainer, containers, name, perContainer);
      }
    });
  }

  private static void addTo(Map<String, Map<String, ExactQuantity>> byContainer, Collection<String> containers, String name,
      ExactQuantity amount) {
    containers
        .forEach(container -> byContainer.computeIfAbsent(container, _ -> new TreeMap<>()).merge(name, amount, ExactQuantity::plus));
  }

  private static @Nullable ExactQuantity mapped(String name, @Nullable NodeAllocatableMapping mapping,
      DeviceRequestAllocationResult device) {
    String key = mapping == null ? "" : requireNonNullElse(mapping.getCapacityKey(), "");
    if (mapping == null || key.isEmpty()) {
      return mapping == null ? null : read(name, mapping.getDeviceMultiplier());
    }
    Map<String, Quantity> consumed = requireNonNullElse(device.getConsumedCapacity(), Map.of());
    if (consumed.isEmpty()) {
      throw new IllegalArgumentException("its " + name + " is mapped to the capacity " + key + ", but the allocation consumes none");
    }
    String domain = device.getDriver() + "/";
    String otherSpelling = key.startsWith(domain) ? key.substring(domain.length()) : domain + key;
    ExactQuantity amount = read(name, consumed.getOrDefault(key, consumed.get(otherSpelling)));
    ExactQuantity multiplier = read(name, mapping.getCapacityMultiplier());
    return amount == null || multiplier == null || multiplier.equals(ExactQuantity.ofValue(1)) ? amount
        : ExactQuantity.parse(decimal(amount).multiply(decimal(multiplier)).stripTrailingZeros().toPlainString());
  }

  private static BigDecimal decimal(ExactQuantity amount) {
    return new BigDecimal(amount.times(1_000_000).exactMilliValueCeil(), DIGITS_OF_NANO);
  }

  private static @Nullable ExactQuantity read(String name, @Nullable Quantity quantity) {
    ExactQuantity amount = quantity == null ? null : ExactQuantity.of(quantity);
    if (amount != null && amount.signum() < 0) {
      throw new IllegalArgumentException("its " + name + " must not be negative, got " + amount);
    }
    return amount;
  }

  /** Returns the entries for the pod's status: that of the whole pod, and then those of its containers. None if it takes nothing. */
  List<ExtraResources> entries() {
    Map<String, ExactQuantity> requests = new TreeMap<>();
    Map<String, ExactQuantity> limits = new TreeMap<>();
    requestsByContainer.values().stream().flatMap(amounts -> amounts.keySet().stream()).distinct().forEach(name -> {
      ExactQuantity request = max(riseOfPeak(name, ResourceRequirements::getRequests), sumOfLastingContainers(name));
      requests.put(name, request);
      limits.put(name, max(riseOfPeak(name, ResourceRequirements::getLimits), request));
    });
    ofPod.forEach((name, amount) -> {
      requests.merge(name, amount, ExactQuantity::plus);
      limits.merge(name, amount, ExactQuantity::plus);
    });
    if (limits.isEmpty()) {
      return List.of();
    }
    List<ExtraResources> entries = new ArrayList<>(List.of(new ExtraResources("", requests, limits)));
    containers(spec).map(Container::getName).filter(limitsByContainer::containsKey).forEach(name -> entries.add(
        new ExtraResources(name, requestsByContainer.getOrDefault(name, Map.of()), limitsByContainer.getOrDefault(name, Map.of()))));
    return Collections.unmodifiableList(entries);
  }

  static Stream<Container> containers(PodSpec spec) {
    return Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream());
  }

  /**
   * Readers add the pod's entry to the peak of its spec, so the entry holds only the rise of that peak. For example, an init container
   * requests 1Gi and claims 2Gi, and the main container requests 2Gi. The peak rises by 1Gi.
   */
  private ExactQuantity riseOfPeak(String name, Function<ResourceRequirements, @Nullable Map<String, Quantity>> list) {
    Function<Container, ExactQuantity> inSpec = container -> Stream.ofNullable(container.getResources()).map(list)
        .filter(Objects::nonNull).flatMap(amounts -> Stream.ofNullable(amounts.get(name))).map(ExactQuantity::of).findFirst()
        .orElse(ExactQuantity.ZERO);
    return peak(container -> claimedBy(container, name).plus(inSpec.apply(container))).minus(peak(inSpec));
  }

  /** An init container runs beside the sidecars before it, and the main containers beside all sidecars. */
  private ExactQuantity peak(Function<Container, ExactQuantity> amount) {
    ExactQuantity sidecars = ExactQuantity.ZERO;
    ExactQuantity peak = ExactQuantity.ZERO;
    for (Container init : spec.getInitContainers()) {
      ExactQuantity step = sidecars.plus(amount.apply(init));
      peak = max(peak, step);
      sidecars = isSidecar(init) ? step : sidecars;
    }
    return max(peak, spec.getContainers().stream().map(amount).reduce(sidecars, ExactQuantity::plus));
  }

  private ExactQuantity sumOfLastingContainers(String name) {
    return Stream.concat(spec.getInitContainers().stream().filter(ClaimedAmounts::isSidecar), spec.getContainers().stream())
        .map(container -> claimedBy(container, name)).reduce(ExactQuantity.ZERO, ExactQuantity::plus);
  }

  private ExactQuantity claimedBy(Container container, String name) {
    return requestsByContainer.getOrDefault(container.getName(), Map.of()).getOrDefault(name, ExactQuantity.ZERO);
  }

  private static boolean isSidecar(Container init) {
    return "Always".equals(init.getRestartPolicy());
  }

  private static ExactQuantity max(ExactQuantity a, ExactQuantity b) {
    return a.compareTo(b) >= 0 ? a : b;
  }
}
