package io.berth.framework.resource;

import io.fabric8.kubernetes.api.model.NodeAllocatableMappedResources;
import io.fabric8.kubernetes.api.model.NodeAllocatableOverheadResources;
import io.fabric8.kubernetes.api.model.NodeAllocatableResourceClaimStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Node resources that the claims of a pod take. Since Kubernetes 1.38, the status has their totals in {@code
 * extraNodeAllocatableResources}, which fabric8's model lacks. Before, it listed them by claim.
 *
 * <p>Source: component-helpers/resource/helpers.go AggregateContainerRequests and AggregateContainerLimits, v0.38.0-rc.0.
 */
final class DraAmounts {
  private static final String EPHEMERAL_STORAGE = "ephemeral-storage";

  private DraAmounts() {}

  static void add(Map<String, ExactQuantity> sum, Pod pod, PodResourcesOptions options) {
    if (!options.useDraNodeAllocatableResourceClaimStatus() || pod.getStatus() == null) {
      return;
    }
    Map<?, ?> totals = totals(pod, options);
    if (!totals.isEmpty()) {
      Amounts.add(sum, amounts(totals.get("requests")));
      return;
    }
    for (NodeAllocatableResourceClaimStatus claim : orNone(pod.getStatus().getNodeAllocatableResourceClaimStatuses())) {
      for (NodeAllocatableMappedResources mapping : orNone(claim.getMapping())) {
        if (mapping.getQuantity() != null) {
          add(sum, mapping.getName(), ExactQuantity.of(mapping.getQuantity()));
        }
      }
      int containers = orNone(claim.getContainers()).size();
      for (NodeAllocatableOverheadResources overhead : orNone(claim.getOverhead())) {
        ExactQuantity quantity = ExactQuantity.ZERO;
        if (overhead.getPerPod() != null) {
          quantity = quantity.plus(ExactQuantity.of(overhead.getPerPod()));
        }
        if (overhead.getPerContainer() != null && containers > 0) {
          quantity = quantity.plus(ExactQuantity.of(overhead.getPerContainer()).times(containers));
        }
        add(sum, overhead.getName(), quantity);
      }
    }
  }

  /** Amounts that are listed by claim raise only the limits that exist, and those of huge pages, which cannot be overcommitted. */
  static void addToLimits(Map<String, ExactQuantity> limits, Pod pod, PodResourcesOptions options) {
    Map<?, ?> totals = totals(pod, options);
    if (!totals.isEmpty()) {
      amounts(totals.get("limits")).forEach((name, quantity) -> {
        if (limits.containsKey(name) || !name.equals(EPHEMERAL_STORAGE)) {
          add(limits, name, quantity);
        }
      });
      return;
    }
    Map<String, ExactQuantity> taken = Amounts.none();
    add(taken, pod, options);
    taken.forEach((name, quantity) -> {
      if (limits.containsKey(name) || ResourceName.isHugePage(name)) {
        add(limits, name, quantity);
      }
    });
  }

  /** Returns the entry for the whole pod, which is the one that names no container. Empty if there is none, or it does not count. */
  private static Map<?, ?> totals(Pod pod, PodResourcesOptions options) {
    if (options.useDraNodeAllocatableResourceClaimStatus() && pod.getStatus() != null
        && pod.getStatus().getAdditionalProperties().get("extraNodeAllocatableResources") instanceof List<?> entries) {
      for (Object entry : entries) {
        if (entry instanceof Map<?, ?> fields && Objects.toString(fields.get("containerName"), "").isEmpty()) {
          return fields;
        }
      }
    }
    return Map.of();
  }

  private static Map<String, ExactQuantity> amounts(@Nullable Object list) {
    Map<String, ExactQuantity> amounts = Amounts.none();
    if (list instanceof Map<?, ?> quantities) {
      quantities.forEach((name, quantity) -> amounts.put(String.valueOf(name), ExactQuantity.parse(Objects.toString(quantity, "0"))));
    }
    return amounts;
  }

  private static void add(Map<String, ExactQuantity> sum, String name, ExactQuantity quantity) {
    sum.put(name, sum.getOrDefault(name, ExactQuantity.ZERO).plus(quantity));
  }

  private static <T> List<T> orNone(List<T> list) {
    return list == null ? List.of() : list;
  }
}
