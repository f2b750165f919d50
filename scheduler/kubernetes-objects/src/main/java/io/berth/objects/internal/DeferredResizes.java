package io.berth.objects.internal;

import io.berth.framework.internal.resource.PodRequests;
import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.Resources;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The difference between a scheduler, which counts a deferred resize at its target, and the kubelet, which counts what it has granted. */
public final class DeferredResizes {
  private DeferredResizes() {}

  /** Returns the part of the pod's charge on its node that the kubelet has deferred. */
  public static Resources ungrantedOf(PodInfo pod, EffectiveRequests requests) {
    return pod.resizeDeferred() ? pod.resources().onNode().minus(requests.of(withAllocatedSpec(pod.pod())).onNode()) : Resources.EMPTY;
  }

  /** Returns the part of the pod's charge on its node that the kubelet has granted. */
  public static Resources grantedTo(PodInfo pod, EffectiveRequests requests) {
    return pod.resources().onNode().minus(ungrantedOf(pod, requests));
  }

  /**
   * Returns the size of each of a node's pods, by UID, once the kubelet has granted the resizes that fit beside just these pods. Such a
   * resize counts as granted already, since a pod that was bound to its room would lose the race and fail.
   */
  public static Map<String, Resources> expectedSizes(Collection<PodInfo> pods, Resources allocatable, EffectiveRequests requests) {
    Map<String, Resources> sizes = new HashMap<>();
    pods.forEach(pod -> sizes.put(pod.uid(), grantedTo(pod, requests)));
    Resources granted = sizes.values().stream().reduce(Resources.EMPTY, Resources::plus);
    for (PodInfo pod : pods) {
      if (pod.resizeDeferred() && ungrantedOf(pod, requests).fits(allocatable, granted)) {
        sizes.put(pod.uid(), pod.resources().onNode());
      }
    }
    return sizes;
  }

  /** Returns a copy of the pod that requests what the kubelet has allocated to it. */
  private static Pod withAllocatedSpec(Pod original) {
    Pod pod = original.edit().build();
    setAllocated(pod.getSpec().getContainers(), pod.getStatus().getContainerStatuses());
    setAllocated(pod.getSpec().getInitContainers(), pod.getStatus().getInitContainerStatuses());
    if (PodRequests.isPodLevelRequestsSet(pod) && hasAny(pod.getStatus().getAllocatedResources())) {
      // The maximum with the status then yields the allocated amounts.
      Map<String, Quantity> podLevel = new HashMap<>(pod.getSpec().getResources().getRequests());
      podLevel.keySet().retainAll(pod.getStatus().getAllocatedResources().keySet());
      podLevel.replaceAll((name, wanted) -> new Quantity("0"));
      pod.getSpec().getResources().setRequests(podLevel);
    }
    return pod;
  }

  private static void setAllocated(@Nullable List<Container> containers, @Nullable List<ContainerStatus> statuses) {
    if (containers == null || statuses == null) {
      return;
    }
    for (ContainerStatus status : statuses) {
      if (hasAny(status.getAllocatedResources()) || (status.getState() != null && status.getState().getRunning() != null)) {
        ResourceRequirements allocated = new ResourceRequirementsBuilder().addToRequests(status.getAllocatedResources()).build();
        containers.stream().filter(each -> Objects.equals(each.getName(), status.getName())).forEach(each -> each.setResources(allocated));
      }
    }
  }

  private static boolean hasAny(@Nullable Map<String, Quantity> list) {
    return list != null && !list.isEmpty();
  }
}
