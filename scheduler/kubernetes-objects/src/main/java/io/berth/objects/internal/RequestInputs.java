package io.berth.objects.internal;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.internal.ExtraResources;
import io.berth.framework.internal.resource.PodRequests;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The parts of a pod from which the built-in formulas compute its requests. Most updates change none of them. */
public final class RequestInputs {
  private static final PodStatus NO_STATUS = new PodStatus();

  private RequestInputs() {}

  /** Returns whether both versions of a pod certainly have the same requests. Compares texts, and parses no quantity. */
  public static boolean areEqual(Pod before, Pod after) {
    PodSpec old = before.getSpec();
    PodSpec now = after.getSpec();
    return old != null && now != null && sameSpec(old, now)
        && sameStatus(requireNonNullElse(before.getStatus(), NO_STATUS), requireNonNullElse(after.getStatus(), NO_STATUS))
        && PodRequests.isPodResizeInfeasible(before) == PodRequests.isPodResizeInfeasible(after)
        && (!ExtraResources.areIn(after) || Objects.equals(old.getNodeName(), now.getNodeName()));
  }

  private static boolean sameSpec(PodSpec a, PodSpec b) {
    return sameElements(a.getContainers(), b.getContainers(), RequestInputs::sameContainer)
        && sameElements(a.getInitContainers(), b.getInitContainers(), RequestInputs::sameContainer)
        && sameResources(a.getResources(), b.getResources()) && sameAmounts(a.getOverhead(), b.getOverhead());
  }

  private static boolean sameStatus(PodStatus a, PodStatus b) {
    return sameElements(a.getContainerStatuses(), b.getContainerStatuses(), RequestInputs::sameContainerStatus)
        && sameElements(a.getInitContainerStatuses(), b.getInitContainerStatuses(), RequestInputs::sameContainerStatus)
        && sameResources(a.getResources(), b.getResources()) && sameAmounts(a.getAllocatedResources(), b.getAllocatedResources())
        && Objects.equals(a.getNodeAllocatableResourceClaimStatuses(), b.getNodeAllocatableResourceClaimStatuses())
        && Objects.equals(a.getAdditionalProperties(), b.getAdditionalProperties());
  }

  private static boolean sameContainer(Container a, Container b) {
    return Objects.equals(a.getName(), b.getName()) && Objects.equals(a.getRestartPolicy(), b.getRestartPolicy())
        && sameResources(a.getResources(), b.getResources());
  }

  private static boolean sameContainerStatus(ContainerStatus a, ContainerStatus b) {
    return Objects.equals(a.getName(), b.getName()) && isRunning(a) == isRunning(b)
        && sameResources(a.getResources(), b.getResources()) && sameAmounts(a.getAllocatedResources(), b.getAllocatedResources());
  }

  private static boolean isRunning(ContainerStatus status) {
    return status.getState() != null && status.getState().getRunning() != null;
  }

  private static boolean sameResources(@Nullable ResourceRequirements a, @Nullable ResourceRequirements b) {
    if (a == null || b == null) {
      return a == null && b == null;
    }
    return sameAmounts(a.getRequests(), b.getRequests()) && sameAmounts(a.getLimits(), b.getLimits());
  }

  private static boolean sameAmounts(@Nullable Map<String, Quantity> a, @Nullable Map<String, Quantity> b) {
    if (a == null || b == null || a.size() != b.size()) {
      return a == null && b == null;
    }
    for (Map.Entry<String, Quantity> entry : a.entrySet()) {
      Quantity one = entry.getValue();
      Quantity other = b.get(entry.getKey());
      if (one == null || other == null || !Objects.equals(one.getAmount(), other.getAmount())
          || !Objects.equals(one.getFormat(), other.getFormat())) {
        return false;
      }
    }
    return true;
  }

  private static <T> boolean sameElements(@Nullable List<T> a, @Nullable List<T> b, BiPredicate<T, T> same) {
    if (a == null || b == null || a.size() != b.size()) {
      return a == null && b == null;
    }
    for (int i = 0; i < a.size(); i++) {
      if (!same.test(a.get(i), b.get(i))) {
        return false;
      }
    }
    return true;
  }
}
